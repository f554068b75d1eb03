#include "tools/kvctl/text/index_text.h"

#include <cstdint>
#include <nlohmann/json.hpp>
#include <utility>

#include "ringkv/text.h"
#include "tools/kvctl/text/table.h"
#include "tools/kvctl/text/terminal_text.h"

namespace ringkv::tools {
namespace {

using IndexJson = nlohmann::ordered_json;

std::string index_json_line(const IndexJson& json) {
  return json.dump(-1, ' ', false, IndexJson::error_handler_t::replace) + '\n';
}

std::string build_state_cell(const IndexOfAll::Member& member) {
  if (member.progress.ready) return "ready";
  const auto percent = static_cast<int>(member.progress.share_done * 100);
  const char* state = member.progress.failure.empty() ? "building, " : "failing, ";
  return (member.paused.empty() ? state : "paused, ") + std::to_string(percent) + " %";
}

// Returns nullptr if no member has skipped a key.
const IndexOfAll::Member* member_with_most_skipped(const IndexOfAll& index) {
  const IndexOfAll::Member* most = nullptr;
  for (const IndexOfAll::Member& member : index.members) {
    if (member.progress.skipped > (most == nullptr ? 0 : most->progress.skipped)) most = &member;
  }
  return most;
}

}  // namespace

IndexOfAll with_members(IndexOfAll index, const Asked<TransferReport>& asked) {
  for (const auto& answer : asked.answers) {
    IndexOfAll::Member member{answer.member, {}, answer.report.paused};
    for (const IndexProgress& progress : answer.report.indexes) {
      if (progress.bucket == index.bucket && progress.index == index.name) member.progress = progress;
    }
    index.members.push_back(std::move(member));
  }
  return index;
}

std::string bucket_in_words(const std::string& bucket) {
  return bucket.empty() ? "the default bucket" : "bucket " + display_key(bucket);
}

std::string index_in_words(const std::string& bucket, const std::string& name) {
  return "index " + display_key(name) + " of " + bucket_in_words(bucket);
}

std::string skipped_keys_warning(const IndexOfAll& index) {
  uint64_t keys = 0;
  uint64_t skipped = 0;
  for (const IndexOfAll::Member& member : index.members) {
    keys += member.progress.keys;
    skipped += member.progress.skipped;
  }
  const IndexOfAll::Member* most = member_with_most_skipped(index);
  if (most == nullptr || skipped <= keys / 2) return "";
  return "the index skips most keys, such as " + std::to_string(most->progress.skipped) + " of the " +
         std::to_string(most->progress.keys) + " that " + most->name + " holds; " +
         most->progress.skipped_example;
}

std::string indexes_text(const std::vector<IndexOfAll>& indexes) {
  if (indexes.empty()) return "there are no indexes\n";
  std::vector<Row> rows = {{"BUCKET", "INDEX", "FIELDS", "MEMBER", "STATE", "KEYS", "SKIPPED"}};
  std::string notes = "Each member counts its own keys.\n";
  for (const IndexOfAll& index : indexes) {
    for (const IndexOfAll::Member& member : index.members) {
      rows.push_back({index.bucket.empty() ? "(default)" : index.bucket, index.name,
                      for_standard_output(escaped(listed(index.fields))), member.name,
                      build_state_cell(member), std::to_string(member.progress.keys),
                      std::to_string(member.progress.skipped)});
      if (member.progress.failure.empty()) continue;
      notes += "On " + member.name + ", " + index_in_words(index.bucket, index.name) +
               " keeps failing: " + for_standard_output(member.progress.failure) + ".\n";
    }
    if (const IndexOfAll::Member* most = member_with_most_skipped(index)) {
      notes += "In " + index_in_words(index.bucket, index.name) + ", " +
               for_standard_output(most->progress.skipped_example) + ".\n";
    }
  }
  return table(rows, {5, 6}) + notes;
}

std::string indexes_json(const std::vector<IndexOfAll>& indexes, const std::vector<Unanswered>& unanswered) {
  IndexJson json = {{"indexes", IndexJson::array()}, {"unknown", IndexJson::array()}};
  for (const IndexOfAll& index : indexes) {
    IndexJson members = IndexJson::array();
    for (const IndexOfAll::Member& member : index.members) {
      const IndexProgress& progress = member.progress;
      members.push_back(
          {{"name", member.name},
           {"ready", progress.ready},
           {"share_done", progress.share_done},
           {"keys", progress.keys},
           {"skipped", progress.skipped},
           {"skipped_example",
            progress.skipped == 0 ? IndexJson(nullptr) : IndexJson(progress.skipped_example)},
           {"failure", progress.failure.empty() ? IndexJson(nullptr) : IndexJson(progress.failure)}});
    }
    json["indexes"].push_back({{"bucket", index.bucket},
                               {"name", index.name},
                               {"fields", index.fields},
                               {"members", std::move(members)}});
  }
  for (const Unanswered& one : unanswered) json["unknown"].push_back(one.member);
  return index_json_line(json);
}

std::string dropped_index_json(const std::string& bucket, const std::string& name) {
  return index_json_line({{"bucket", bucket}, {"name", name}});
}

}  // namespace ringkv::tools
