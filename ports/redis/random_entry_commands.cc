// The commands of the Redis port that choose entries of a hash or set at random: HRANDFIELD, SRANDMEMBER and
// SPOP.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/key_program.h"
#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/resp_errors.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

// A negative count allows repetitions, so the size of the key does not bound it.
constexpr int64_t kRepeatedEntriesMax = 100'000;

using ChosenEntries = std::vector<const ValueEntry*>;

Operation sample_read(int64_t count, bool with_values) {
  return partial_read({.what = PartialRead::Of::kSample,
                       .with_values = with_values,
                       .first = static_cast<int64_t>(resp_random_below(std::numeric_limits<int64_t>::max())),
                       .count = static_cast<uint64_t>(count < 0 ? -count : count)});
}

// A positive count chooses all of the sample. A negative one makes that many independent draws from all
// entries of the key. Each draw either repeats an entry, or takes the next one of the sample.
ChosenEntries choose_entries(const OperationResult& sample, int64_t count) {
  ChosenEntries chosen;
  if (!sample.value || sample.value->entries.empty()) return chosen;
  const std::vector<ValueEntry>& entries = sample.value->entries;
  if (count >= 0) {
    for (const ValueEntry& entry : entries) chosen.push_back(&entry);
    return chosen;
  }
  for (size_t drawn = 0; count < 0; ++count) {
    const size_t draw = resp_random_below(std::max<uint64_t>(sample.number, 1));
    const size_t place = draw < drawn ? draw : drawn++;
    chosen.push_back(&entries[std::min(place, entries.size() - 1)]);
  }
  return chosen;
}

// This is the reply of a command without a count.
void write_only_choice(const ChosenEntries& chosen, RespWriter& out) {
  if (chosen.empty()) return out.null();
  out.bulk(chosen[0]->name);
}

Result<int64_t> random_count_from(std::string_view argument) {
  constexpr int64_t kLargest = std::numeric_limits<int64_t>::max();
  Result<int64_t> count = resp_integer_argument(argument);
  if (count.ok() && *count < -kLargest)
    return invalid_argument(cat("value is out of range, value must between -", kLargest, " and ", kLargest));
  return count;
}

Result<Operation> read_for_count(int64_t count, bool with_values) {
  if (count < -kRepeatedEntriesMax)
    return invalid_argument(
        cat("value is out of range, a negative count may ask for at most ", kRepeatedEntriesMax, " entries"));
  return sample_read(count, with_values);
}

Result<Operation> on_srandmember(const RespQuestion& question) {
  const RespArguments& arguments = question.arguments;
  if (arguments.size() == 2) return sample_read(1, false);
  if (arguments.size() > 3) return resp_syntax_error();
  const Result<int64_t> count = random_count_from(arguments[2]);
  if (!count.ok()) return count.status();
  return read_for_count(*count, /*with_values=*/arguments.size() == 4);
}

Result<Operation> on_hrandfield(const RespQuestion& question) {
  const RespArguments& arguments = question.arguments;
  if (arguments.size() == 2) return sample_read(1, false);
  const Result<int64_t> count = random_count_from(arguments[2]);
  if (!count.ok()) return count.status();
  if (arguments.size() > 3) {
    if (arguments.size() > 4 || lower_case(resp_shown(arguments[3])) != "withvalues")
      return resp_syntax_error();
    constexpr int64_t kPairsMax = std::numeric_limits<int64_t>::max() / 2;
    if (*count > kPairsMax || *count < -kPairsMax) return invalid_argument("value is out of range");
  }
  return read_for_count(*count, /*with_values=*/arguments.size() == 4);
}

void reply_random_entries(const RespAnswer& answer, RespWriter& out) {
  if (answer.arguments.size() == 2) return write_only_choice(choose_entries(*answer.results[0], 1), out);
  const ChosenEntries chosen =
      choose_entries(*answer.results[0], *resp_integer_argument(answer.arguments[2]));
  const bool with_values = answer.arguments.size() == 4;
  const bool nests_pairs = with_values && out.version() == RespVersion::k3;
  out.array(with_values && !nests_pairs ? 2 * chosen.size() : chosen.size());
  for (const ValueEntry* entry : chosen) {
    if (out.is_full()) return;  // An error will replace the reply.
    if (nests_pairs) out.array(2);
    out.bulk(entry->name);
    if (with_values) out.bulk(entry->value);
  }
}

void run_spop(const RespArguments& arguments, ProgramKey& key, RespWriter& out) {
  if (arguments.size() > 3) return out.error(resp_error(resp_syntax_error()));
  const bool has_count = arguments.size() == 3;
  const std::optional<int64_t> count = has_count ? resp_integer_from(arguments[2]) : 1;
  if (!count || *count < 0) return out.error("ERR value is out of range, must be positive");
  const OperationResult old = resp_read_as(ValueType::kSet, key, sample_read(*count, false));
  if (old.fault != OperationFault::kNone) return out.error(resp_error(old.fault, "spop"));

  const ChosenEntries chosen = choose_entries(old, *count);
  if (!chosen.empty()) {
    Operation removal{.kind = Operation::Kind::kSetRemove};
    for (const ValueEntry* entry : chosen) removal.entries.push_back(*entry);
    const OperationFault fault = key.apply(removal).fault;
    if (fault != OperationFault::kNone) return out.error(resp_error(fault, "spop"));
  }
  if (!has_count) return write_only_choice(chosen, out);
  out.set(chosen.size());
  for (const ValueEntry* entry : chosen) out.bulk(entry->name);
}

}  // namespace

RespCommands resp_random_field_commands() {
  return {{"hrandfield", -2, kRespOneKey, kRespReads,
           RespOnKeys{on_hrandfield, reply_random_entries, RespOnKeys::Reads::kHash},
           "Get random fields of a hash"}};
}

RespCommands resp_random_member_commands() {
  return {{"srandmember", -2, kRespOneKey, kRespReads,
           RespOnKeys{on_srandmember, reply_random_entries, RespOnKeys::Reads::kSet},
           "Get random members of a set"}};
}

RespCommands resp_set_program_commands() {
  return {{"spop", -2, kRespOneKey, kRespWrites | kRespNeedsConsistent, RespAtOwner{run_spop},
           "Take random members from a set; only in a consistent bucket"}};
}

}  // namespace ringkv
