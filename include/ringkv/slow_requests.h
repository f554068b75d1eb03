// The requests that have failed or were slow, as Admin::slow_requests() reports them. None holds a value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/admin_reports.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct SlowRequest {
  uint64_t id = 0;           // It grows with each entry of a node, until the node's process ends.
  uint64_t time_ms = 0;      // when the request ended, since 1970 by the node's clock
  std::string node = {};     // the member that the client asked; only together() fills it in
  std::string port = {};     // "client", "http", "resp" or "embedded"
  std::string client = {};   // the token's name, else the IP address, else "embedded"
  std::string token = {};    // its name, or empty
  std::string address = {};  // the client's HOST:PORT, or empty
  // "get", "put", "delete", "update", "import", "scan", or a refused Redis command. "callback": the program's
  // callback of a call for this key has stalled the node.
  std::string operation = {};
  std::string bucket = {};
  std::string key = {};     // the first 64 bytes of the key, or of a scan's prefix
  bool key_hidden = false;  // `key` is empty, because the caller may not read the bucket.
  uint64_t bytes = 0;
  std::string code = {};  // "OK", "OVERLOADED" and so on
  bool failed = false;    // A false condition is no failure.
  uint64_t total_us = 0;
  uint64_t queue_us = 0;        // until the node admitted it
  uint64_t forward_us = 0;      // on its way to an owner and back
  uint64_t read_us = 0;         // until the replicas had answered a read; for a write, until its stamp
  uint64_t write_us = 0;        // from the stamp to the last needed acknowledgement
  std::string last_owner = {};  // the last one to answer, or one that a failed request still awaited
  // The start of a failed request's error message. Quoted text is hidden unless the caller may read all
  // buckets.
  std::string reason = {};
};

// The slow and failed requests of one client or bucket in the last 15 minutes, including those whose entries
// are gone. The counts may be too low if a node has seen more than 32 names in a minute.
struct SlowCount {
  std::string name;
  uint64_t slow = 0;  // without the failed ones
  uint64_t failed = 0;
};

struct SlowReport {
  std::vector<SlowRequest> requests = {};  // at most 256, newest first
  // These two are empty unless the caller has the role monitor.
  std::vector<SlowCount> clients = {};
  std::vector<SlowCount> buckets = {};
  std::vector<std::string> members = {};  // of the cluster, so that the others can be asked too
};

struct SlowRequestsOfAll {
  std::vector<SlowRequest> requests;  // newest first
  uint64_t omitted = 0;               // older entries beyond the limit
  std::vector<SlowCount> clients;     // the busiest 8, in falling order
  std::vector<SlowCount> buckets;     // likewise
  std::vector<std::string> unknown;   // the members that gave no report
};

struct SlowSelection {
  size_t limit = 1000;
  bool only_failed = false;
  std::optional<std::string> bucket = {};  // If this is set, only that bucket's requests are listed.
};

SlowRequestsOfAll together(const Asked<SlowReport>& asked, const SlowSelection& selection = {});

}  // namespace ringkv
#pragma GCC visibility pop
