// The documents of `kvctl index`.
#pragma once

#include <string>
#include <vector>

#include "ringkv/admin_reports.h"

namespace ringkv::tools {

// One index, with its state on each member that has answered.
struct IndexOfAll {
  struct Member {
    std::string name;
    IndexProgress progress;
    std::string paused = {};  // why the member takes no writes, which also stops its build
  };

  std::string bucket;
  std::string name;
  std::vector<std::string> fields;
  std::vector<Member> members = {};
};

// Fills in the members. One that hasn't heard of the index yet counts as at the start of its build.
IndexOfAll with_members(IndexOfAll index, const Asked<TransferReport>& asked);

// "bucket 'issues'" or "the default bucket"
std::string bucket_in_words(const std::string& bucket);
// "index 'by-age' of bucket 'issues'"
std::string index_in_words(const std::string& bucket, const std::string& name);
// Returns an empty text unless the index skips more than half of the keys.
std::string skipped_keys_warning(const IndexOfAll& index);

std::string indexes_text(const std::vector<IndexOfAll>& indexes);
std::string indexes_json(const std::vector<IndexOfAll>& indexes, const std::vector<Unanswered>& unanswered);
std::string dropped_index_json(const std::string& bucket, const std::string& name);

}  // namespace ringkv::tools
