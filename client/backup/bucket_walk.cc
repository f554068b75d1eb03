#include "client/backup/bucket_walk.h"

#include <thread>
#include <utility>

#include "client/backup/request_retry.h"
#include "ringkv/token.h"
#include "ringkv/whole_keys.h"

namespace ringkv::backup {
namespace {

Result<ExportPage> page_with_retries(Store& store, const ExportOptions& options) {
  RequestRetry retry;
  while (true) {
    Result<ExportPage> page = WholeKeys(store).export_page(options);
    const auto next_try = page.ok() ? std::nullopt : retry.after(page.status(), options.timeout);
    if (!next_try) return page;
    std::this_thread::sleep_until(*next_try);
  }
}

}  // namespace

Status walk_bucket(Store& store, ExportOptions options, const std::function<Status(ExportedKey)>& visit) {
  options.all_acknowledged = true;
  options.allow_ordered = true;
  do {
    Result<ExportPage> page = page_with_retries(store, options);
    if (!page.ok()) return page.status();
    for (ExportedKey& exported : page->keys) {
      if (Status status = visit(std::move(exported)); !status.ok()) return status;
    }
    options.after = std::move(page->after);
  } while (!options.after.empty());
  return {};
}

ExportOptions export_of_key(const Position& position) {
  // In a group, the prefix keeps the node from reading on behind the key. In a plain bucket it would do the
  // opposite, because the node reads on until it has found a second match.
  const bool is_in_group = position.token != token_of_key(position.key, position.bucket);
  return {.bucket = position.bucket,
          .prefix = is_in_group ? position.key : "",
          .first_token = position.token,
          .last_token = position.token,
          .limit = 1,
          .all_acknowledged = true,
          .allow_ordered = true,
          .first_key = position.key};
}

}  // namespace ringkv::backup
