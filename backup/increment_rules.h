// These rules decide which lines of its chain an incremental backup can keep. The rules do no I/O, so the
// simulator uses them too.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "base/requests/scan_selection.h"
#include "ringkv/admin_reports.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::backup {

class IncrementRules {
 public:
  IncrementRules() = default;
  IncrementRules(const std::vector<SurveyedBucket>& of_parent, const std::vector<SurveyedBucket>& buckets,
                 uint64_t now_ms);

  // Adds a line to the fingerprints that the owners compare. The lines must come in order of token.
  void add_line(Token token, const std::string& bucket, const std::string& hash,
                std::vector<TokenFingerprint>& fingerprints) const;
  // Expiry changes no fingerprint, so this decides about a line whose token is unchanged.
  bool has_expired(const WholeKey& line) const { return has_expired(line.siblings.front().expires_at_ms); }
  bool has_expired(uint64_t expires_at_ms) const;

 private:
  // The parent has these buckets, and they are gone or have been created anew.
  std::set<std::string> dropped_;
  uint64_t now_ms_ = 0;
};

}  // namespace ringkv::backup
