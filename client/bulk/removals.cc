#include "client/bulk/removals.h"

#include <utility>

#include "client/api/calls/own_thread.h"
#include "util/bulk_window.h"

namespace ringkv {
namespace {

struct Removal {
  std::string_view key;
  bool may_be_applied = false;  // by any try
};

void read_and_remove(Store& store, std::string_view key, const PutOptions& options, uint32_t owners_read,
                     Store::Callback<PutReceipt> reply) {
  const GetOptions get_options{options.bucket, owners_read, options.timeout, Scope::kGlobal};
  store.get(key, get_options, [&store, key, options, reply](Result<GetResult> read) mutable {
    if (!read.ok()) return reply(read.status());
    if (!read->found()) return reply(PutReceipt());
    PutOptions with_context = options;
    with_context.context = std::move(read->context);
    store.remove(key, with_context, [&store, key, options, reply](Result<PutReceipt> removed) mutable {
      if (removed.status().code() != StatusCode::kConditionFailed) return reply(std::move(removed));
      // The key has had an update since. The store remembers its read, so this delete replaces that too.
      store.remove(key, options, std::move(reply));
    });
  });
}

}  // namespace

Status run_removals(Store& store, const std::vector<std::string>& keys, const RemoveOptions& options,
                    uint32_t owners_read) {
  if (Status status = check_may_wait_for(store); !status.ok()) return status;
  const PutOptions put_options{.bucket = options.bucket,
                               .w = options.w,
                               .durability = options.durability,
                               .primary = options.primary,
                               .timeout = options.timeout,
                               .scope = options.scope};
  Status failure;
  bool is_unknown = false;
  const auto send = [&](const Removal& removal, Store::Callback<PutReceipt> reply) {
    if (owners_read == 0) return store.remove(removal.key, put_options, std::move(reply));
    read_and_remove(store, removal.key, put_options, owners_read, std::move(reply));
  };
  const auto on_answer = [&](Removal& removal, const Result<PutReceipt>& answer, bool may_repeat) {
    const Status& status = answer.status();
    if (status.ok() || status.code() == StatusCode::kNotFound) return BulkStep::kDone;
    removal.may_be_applied |= status.code() == StatusCode::kUnknownOutcome;
    if (may_repeat && failure.ok()) return BulkStep::kRepeat;
    is_unknown |= removal.may_be_applied;
    if (failure.ok()) failure = status;
    return BulkStep::kDone;
  };

  BulkWindow<Removal, PutReceipt> window(BulkLimits(), RetryRule::for_timeout(options.timeout), send,
                                         on_answer);
  for (size_t i = 0; i < keys.size() && failure.ok(); ++i) {
    window.add({keys[i]}, {.bytes = keys[i].size()});
    window.wait_for_room();
  }
  window.drain();
  return is_unknown ? unknown_outcome(failure.message()) : failure;
}

}  // namespace ringkv
