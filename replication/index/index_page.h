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
#include "replication/index/index_question.h"
#include "replication/protocol/index_messages.h"

namespace ringkv {

class IndexPage {
 public:
  static constexpr size_t kGetsMax = 2000;

  // The replies must include a read quorum of every partition.
  IndexPage(IndexQuestion question, std::vector<IndexReadReply> replies);

  // Returns the keys to get next. If there are none, the page is complete.
  std::vector<std::string> begin_gets();
  // `number` is the key's position in the last result of begin_gets().
  void on_get(size_t number, const ClientReply& reply);
  bool awaits_gets() const { return awaited_ > 0; }

  // It fails only if a get has failed before the page has made any progress.
  Result<ScanPage> finish() const;

 private:
  struct Candidate {
    std::string entry;
    size_t key_offset = 0;
    Token token = 0;
    size_t record_bytes_max = 0;

    std::string_view key() const { return std::string_view(entry).substr(key_offset); }
  };

  void pass_answered();
  bool is_covered(std::string_view entry) const;
  size_t covered_rows() const;
  std::vector<std::string> positions_of(const Candidate& candidate, const GetResult& result) const;

  IndexQuestion question_;
  std::string horizon_;                // No member has stopped before this entry. Empty: none has stopped.
  std::vector<Candidate> candidates_;  // in the order of the scan, up to the horizon
  size_t passed_ = 0;                  // The gets of so many candidates have succeeded.
  std::vector<size_t> asked_;          // the candidates of the gets under way
  size_t awaited_ = 0;
  std::map<std::string, std::optional<Status>, std::less<>> gets_;  // by key; nothing: it is under way
  std::map<std::string, std::shared_ptr<const ScanEntry>> rows_;    // by position
  size_t row_bytes_ = 0;
  Status failure_;
};

}  // namespace ringkv
