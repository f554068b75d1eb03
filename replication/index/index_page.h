// Makes one page of rows from the members' entries. An entry only proposes a key. The answer of an ordinary
// get decides whether the key is listed, and where. This class is pure.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/requests/client_message.h"
#include "replication/index/fetched_keys.h"
#include "replication/index/index_question.h"
#include "replication/protocol/index_messages.h"

namespace ringkv {

class IndexPage {
 public:
  static constexpr size_t kGetsMax = 2000;
  // A get weighs as much as its record may have bytes, but at least this much.
  static constexpr size_t kGetWeightMin = size_t{4} << 10;

  struct Round {
    std::vector<std::string> keys;  // If there are none, the page is complete.
    size_t weight = 0;
  };

  // The replies must include a read quorum of every partition.
  IndexPage(IndexQuestion question, std::vector<IndexReadReply> replies);

  // Returns the keys to get next. Only a single get may weigh more than `weight_max`.
  Round begin_gets(size_t weight_max);
  // `number` is the key's position in the round.
  void on_get(size_t number, ClientReply reply);
  bool awaits_gets() const { return awaited_ > 0; }
  // Each round ends with add_rows() or fail_round(). The keys must be placed before they are added.
  FetchedKeys take_fetched();
  void add_rows(FetchedKeys fetched);
  void fail_round(const Status& why);
  bool has_round_succeeded() const;

  // It fails only if a get has failed before the page has made any progress.
  Result<ScanPage> finish() const;

 private:
  void pass_answered();
  bool is_covered(std::string_view entry) const;
  size_t covered_rows() const;

  IndexQuestion question_;
  std::string horizon_;  // No member has stopped before this entry. Empty: none has stopped.
  std::vector<IndexCandidate> candidates_;  // in the order of the scan, up to the horizon
  size_t passed_ = 0;                       // The gets of so many candidates have succeeded.
  std::vector<size_t> asked_;               // the candidates of the gets under way
  size_t awaited_ = 0;
  std::vector<FetchedKeys::Key> fetched_;
  std::map<std::string, std::optional<Status>, std::less<>> gets_;  // by key; nothing: it is under way
  std::map<std::string, std::shared_ptr<const ScanEntry>> rows_;    // by position
  size_t row_bytes_ = 0;
  Status failure_;
};

}  // namespace ringkv
