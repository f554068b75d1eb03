// The separators of a set of buckets. A key's token, and so its place in a backup, depends on them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/admin_reports.h"

namespace ringkv::backup {

class Separators {
 public:
  // A bucket replaces an earlier one of the same name.
  void add(const std::vector<SurveyedBucket>& buckets);

  // It is empty for a plain bucket, and for one that was not added.
  std::string_view of(const std::string& bucket) const;
  uint64_t token_of(const std::string& bucket, std::string_view key) const;

  // False if one of the buckets has the name of an added bucket, and another separator.
  bool agree_with(const std::vector<SurveyedBucket>& buckets) const;

 private:
  std::map<std::string, std::string> by_bucket_;
};

}  // namespace ringkv::backup
