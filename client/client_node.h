// A node that a client knows by its address: its connections, and whether it makes sense to try it now.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "base/environment/random.h"
#include "base/environment/transport.h"
#include "base/statistics/bounded_loads.h"
#include "base/statistics/stall_watch.h"
#include "base/time.h"
#include "client/client_link.h"
#include "ringkv/client.h"

namespace ringkv {

// What all nodes of one client share.
struct ClientGround {
  const ClientOptions options;
  Transport& transport;
  Random& random;
  ClientLink::Table links = {};
  ClusterId cluster = {};  // of the first node that served: what one cluster acknowledged isn't in another
  LatencyEstimate usual_put_silence = {};
  LatencyEstimate usual_get_silence = {};
  // The client's site, which never changes once it is known. It is the one that the options name, or else
  // that of the first node that served.
  SiteNumber site = kNoSite;

  bool must_resolve_site() const { return site == kNoSite && !options.site.empty(); }
};

class ClientNode {
 public:
  // `given`: in the options; never forgotten.
  ClientNode(ClientGround& ground, Address address, bool given);

  const Address& address() const { return address_; }
  bool given() const { return given_; }
  NodeId id() const { return id_; }              // of who served here last; zero: nobody yet
  Boot last_boot() const { return last_boot_; }  // likewise
  // True if the node's last welcome has named the client's site. Requests to it then need not name that site.
  bool is_in_own_site() const { return site_ == ground_.site; }
  // True if it has named another site. A node that has named none is in neither.
  bool is_in_other_site() const {
    return site_ != ground_.site && site_ != kNoSite && ground_.site != kNoSite;
  }
  std::deque<ClientLink>& links() { return links_; }
  // Over all of its connections. Puts wait for disks, and gets mostly don't.
  StallWatch& stalls(bool of_puts) { return of_puts ? put_stalls_ : get_stalls_; }
  RecentLoad& load() { return load_; }  // the requests for keys that were routed to it
  // A node that has answered UNAVAILABLE may be cut off, so requests for keys prefer other nodes for a while.
  void on_answer(const Status& status, Time now) {
    if (status.code() == StatusCode::kUnavailable) avoided_until_ = now + std::chrono::seconds(2);
  }
  bool is_avoided(Time now) const { return now < avoided_until_; }

  // Connects all that isn't; `want` only when it has rested since it failed last.
  void dial(Time now);
  void want(Time now);
  // With TLS, only a few connections are dialed at a time. Call this when one of them has begun to serve.
  void dial_more(Time now);
  void hang_up();

  // For the next request, by ClientOptions::pipeline_depth; nullptr: none is usable now.
  ClientLink* usable();
  bool serving() const;
  bool trying() const;  // dialed, and yet to serve
  bool unused() const;  // nothing waits for it

  // Whether the latest try to connect was refused because the node's disk is full.
  bool is_disk_full() const { return disk_full_; }
  void set_disk_full(bool full) { disk_full_ = full; }
  // Whether the latest try to connect failed because of our login or the node's certificate.
  bool is_denied() const { return denied_; }
  void set_denied(bool denied) { denied_ = denied; }
  Time failed_at() const { return failed_at_; }  // when a try to connect failed last
  // The reason of the latest failure to connect.
  StatusReason failure_reason() const { return failure_reason_; }
  void set_failure_reason(StatusReason reason) { failure_reason_ = reason; }
  Status welcome(ClientLink& link, const Welcome& welcome);  // not OK: it must not serve
  void on_failed(Time now);                                  // a connection that wasn't serving yet
  void on_lost(Time now);                                    // one that was

 private:
  ClientGround& ground_;
  const Address address_;
  const bool given_;
  std::deque<ClientLink> links_;

  StallWatch put_stalls_{ground_.usual_put_silence};
  StallWatch get_stalls_{ground_.usual_get_silence};
  RecentLoad load_;
  NodeId id_;
  Boot last_boot_;
  SiteNumber site_ = kNoSite;
  ClientLink* filling_ = nullptr;
  Time failed_at_ = Time::min();
  Time avoided_until_ = Time::min();
  Time rests_until_{};
  Duration rest_;  // after the next failure
  bool disk_full_ = false;
  bool denied_ = false;
  StatusReason failure_reason_ = StatusReason::kNone;
};

}  // namespace ringkv
