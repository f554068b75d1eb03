// Applies the writes of one round in their order, each to the result of the previous write. Only the last
// state is proposed. This class is pure.
//
// The writes count their revisions up towards the round's ballot, and the last one gets the ballot itself. So
// every stored revision is a ballot.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "replication/consistent/register_write.h"

namespace ringkv {

class RegisterBatch {
 public:
  static constexpr size_t kWritesMax = 128;
  static constexpr size_t kBytesMax = size_t{1} << 20;  // total size of the states that the writes produce

  struct Round {
    RegisterBallot ballot = 0;
    size_t queued = 1;  // an upper bound on the number of calls to add()
    uint64_t now_ms = 0;
  };
  RegisterBatch(std::optional<Version> found, const Round& round);

  // Sets the verdict, unless the write must wait for a later round. All further writes then wait too. Returns
  // whether the write has changed the state. `write` and `verdict` must stay valid until finish().
  //
  // A write that `goes_alone` shares its round with no other change. The caller must add the steps that
  // settle an intent first.
  bool add(const RegisterWrite& write, bool goes_alone, std::optional<WriteVerdict>& verdict);
  // Returns false if the get must wait, because the batch ends with an expired value or an earlier round's
  // intent.
  bool add_get();

  // Returns the state to propose. The verdicts that name the last write's revision now name the ballot.
  Version finish();

  size_t writes() const { return writes_; }
  bool may_exceed_group() const { return may_exceed_group_; }

 private:
  bool must_wait_unseen(const RegisterWrite& write) const;

  const Round round_;
  const uint64_t counted_from_;
  Version state_;
  size_t writes_ = 0;
  size_t bytes_ = 0;
  bool is_empty_ = true;
  bool is_full_ = false;    // The batch takes only writes that change nothing.
  bool is_closed_ = false;  // The batch takes no more writes.
  bool has_expired_ = false;
  bool has_written_value_ = false;
  bool has_placed_ = false;
  bool may_exceed_group_ = true;
  std::vector<std::pair<const RegisterWrite*, WriteVerdict*>> since_last_change_;
};

}  // namespace ringkv
