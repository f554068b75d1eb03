// Follows each get, write and scan of a client from its arrival to its answer (docs/internals/overload.md). A
// request waits here while the window is full. While compaction is behind, a write first waits for its pace.
// A waiting request has written nothing yet. A write whose client has given up is dropped here.
//
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/environment/time_slice.h"
#include "base/requests/client_message.h"
#include "base/security/principal.h"
#include "base/statistics/metrics.h"
#include "node/admission/admission_window.h"
#include "node/admission/fair_queue.h"
#include "node/admission/sync_time.h"
#include "node/admission/write_pace.h"
#include "ports/slow/request_note.h"
#include "ports/slow/slow_log.h"
#include "replication/protocol/admission_places.h"

namespace ringkv {

class Coordinator;

class AdmissionGate final : public AdmissionPlaces {
 public:
  struct Settings {
    Duration queue_delay{};  // With zero, no request waits.
    size_t places_min = 0;
    bool follows_syncs = false;  // Slow syncs lengthen the queue delay.
  };
  struct Parts {
    const Clock& clock;
    SlowLog& slow_log;
    std::function<const Coordinator*()> coordinator;  // It returns nullptr while the node doesn't serve.
    // Each of these two callbacks must lead to a call of on_answered(), which may happen before it returns.
    std::function<void(const Caller&, ClientRequest&&, const Requester&)> start;
    std::function<void(const Requester&, Status)> refuse;
    // Asked about a write that has waited here for this long. See Doors::has_given_up().
    std::function<bool(ListenerId door, uint64_t connection, Duration waited)> has_given_up;
    std::function<bool()> is_cluster_idle = [] { return false; };
    Turns& turns = Turns::timeless();
  };

  AdmissionGate(const Settings& settings, Parts parts);

  // Gives the ticket the number that submit() needs.
  void number(RequestTicket& ticket) { ticket.admission = ++last_number_; }
  void submit(const RequestTicket& ticket, const Caller& caller, ClientRequest&& request,
              const Requester& requester);
  // Returns how long the request has waited here.
  Duration on_answered(const RequestTicket& ticket, const ClientReply& reply);

  // These two are as in RequestService.
  void drop_reads_of(const Caller& caller, uint64_t connection);
  bool holds_back(uint64_t connection) const;

  size_t free_places(Time now) override;
  void take_places(size_t places) override { lent_ += places; }
  void return_places(size_t places) override;
  void count_success(size_t places, Time taken_at, Time now) override;
  Status check_still_wanted(const RequestTicket& ticket, Time now) override;

  void on_synced_commit(Duration took);
  void set_backlog(uint32_t percent, uint64_t memtable_bytes, Time now);
  void on_tick(Time now);
  // Refuses the waiting requests, and forgets the running ones.
  void fail_all(const Status& why);

  size_t waiting() const { return queue_.size() + paced_.size(); }
  bool is_crowded() const { return queue_.is_crowded() || paced_.is_crowded(); }
  void add_to(Metrics& metrics) const;

 private:
  using Number = FairQueue::Number;

  struct Waiting {
    FairQueue::Entry entry;
    Caller caller;
    ClientRequest request;
    Requester requester;
    bool is_paced = false;  // It is in `paced_`, and not in `queue_`.
  };
  enum class Stage : uint8_t { kNotStarted, kRunning, kStuck };
  struct Tracked {
    FairQueue::PartyId party = 0;
    size_t weight = 0;
    Duration delay{};  // the queue delay, and the round trips to far members
    Time arrived_at;
    Duration waited{};
    Stage stage = Stage::kNotStarted;
    std::unique_ptr<Waiting> waiting;
    RequestNote note;
    size_t bytes = 0;
    size_t run_keys = 0;
    bool bucket_may_be_missing = false;
    // These two name the connection of a write. For other requests, the connection is zero.
    ListenerId door = kNoListener;
    uint64_t connection = 0;
  };
  using Table = std::unordered_map<Number, Tracked>;

  Tracked& track(const RequestTicket& ticket, const Caller& caller, const ClientRequest& request);
  Status admit_run(const ClientRequest& request, Tracked& tracked);
  Duration round_trip_for(const std::string& bucket, const AskedScope& scope) const;
  size_t unused_places(Time now);
  bool has_free_place(Time now) { return unused_places(now) > 0; }
  void count_as_running(Tracked& tracked);
  std::unique_ptr<Waiting> end_wait(Tracked& tracked, Time now);
  std::vector<Number> waiting_oldest_first() const;
  bool must_wait_for_pace(const ClientRequest& request, const Tracked& tracked, Time now);
  void end_pacing(Tracked& tracked);
  std::optional<Number> take_turn(Time now);
  void advance();
  void start(Tracked& tracked, Time now);
  void refuse(Tracked& tracked, Time now);
  Status check_still_wanted(const Tracked& tracked, Time now);
  bool drop_if_abandoned(Tracked& tracked, Time now);
  void drop_abandoned(Time now);
  void log(const Tracked& tracked, const ClientReply& reply, Time now);
  void measure_distances(const Coordinator& coordinator);
  void find_stuck(Time now);

  const Settings settings_;
  const Parts parts_;

  SyncTime sync_time_;
  Duration queue_delay_ = settings_.queue_delay;
  AdmissionWindow window_;
  FairQueue queue_;
  WritePace pace_;
  WritePace pace_of_leases_;  // These pass `paced_` while they are few.
  FairQueue paced_;           // These writes have no place in `queue_` yet, so that gets pass them.
  Table requests_;
  std::vector<Table::node_type> spares_;  // New requests reuse the memory of these entries.
  Number last_number_ = 0;
  bool is_advancing_ = false;
  TimeSlice slice_{parts_.turns};  // for starting the requests that have waited

  // These three are sums of weights. The last two are parts of the first, and may overlap.
  size_t running_ = 0;
  size_t stuck_ = 0;
  size_t forwarded_to_stalled_ = 0;
  size_t lent_ = 0;      // The gets of index pages take these places besides.
  size_t run_keys_ = 0;  // of the runs that are running or waiting

  Time next_look_at_{};
  Duration round_trip_{};  // to the farthest member
  Duration site_round_trip_{};

  uint64_t delayed_ = 0;
  uint64_t refused_ = 0;
  uint64_t abandoned_ = 0;
};

}  // namespace ringkv
