#include "client/backup/bucket_walk.h"

#include <thread>
#include <utility>

#include "client/backup/request_retry.h"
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

}  // namespace ringkv::backup
