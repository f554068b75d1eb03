// Keeps what the record of slow requests must know of a request, from its arrival to its answer. A note can
// be used again for another request, which saves allocations.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/requests/atomic_codec.h"
#include "base/security/principal.h"
#include "ports/slow/finished_request.h"

namespace ringkv {

inline std::string_view host_of_caller(std::string_view address) {
  return address.substr(0, address.rfind(':'));
}

class RequestNote {
 public:
  // `operation` must outlive the note.
  void set(const Caller& caller, std::string_view operation, std::string_view bucket, std::string_view key);
  void set_entries(const std::vector<EncodedEntry>& entries);

  // The result points into this note and into `status`. It names the entry that has made an atomic write
  // fail, if one has.
  FinishedRequest finished_with(const Status& status) const;

 private:
  struct Subject {
    std::string bucket;
    std::string key;

    void set(std::string_view whole_bucket, std::string_view whole_key);
  };

  ListenerId door_ = kNoListener;
  uint64_t token_ = 0;
  std::string token_name_;
  std::string address_;
  std::string_view operation_;
  Subject subject_;
  std::vector<Subject> entries_;
};

}  // namespace ringkv
