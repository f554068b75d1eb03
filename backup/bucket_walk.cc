#include "backup/bucket_walk.h"

#include <utility>

#include "ringkv/token.h"
#include "ringkv/whole_keys.h"
#include "util/request_retry.h"

namespace ringkv::backup {

Result<std::string> walk_bucket(Store& store, ExportOptions options,
                                const std::function<Status(ExportedKey)>& visit) {
  options.all_acknowledged = true;
  std::string degraded;
  do {
    Result<ExportPage> page = with_retries(RetryRule::for_timeout(options.timeout),
                                           [&] { return WholeKeys(store).export_page(options); });
    if (!page.ok()) return page.status();
    for (ExportedKey& exported : page->keys) {
      if (Status status = visit(std::move(exported)); !status.ok()) return status;
    }
    if (degraded.empty()) degraded = std::move(page->degraded);
    options.after = std::move(page->after);
  } while (!options.after.empty());
  return degraded;
}

ExportOptions export_of_key(const SortKey& position) {
  // In a group, the prefix keeps the node from reading on behind the key. In a plain bucket it would do the
  // opposite, because the node reads on until it has found a second match.
  const bool is_in_group = position.token != token_of_key(position.key, position.bucket);
  return {.bucket = position.bucket,
          .prefix = is_in_group ? position.key : "",
          .first_token = position.token,
          .last_token = position.token,
          .limit = 1,
          .all_acknowledged = true,
          .first_key = position.key};
}

}  // namespace ringkv::backup
