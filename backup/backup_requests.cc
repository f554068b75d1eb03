#include "backup/backup_requests.h"

#include <utility>

#include "base/text.h"
#include "client/api/calls/reply_result.h"
#include "client/api/calls/request_timeout.h"
#include "storage/record/storage_key.h"

namespace ringkv {

ClientReply BackupRequests::ask(Store& store, ClientRequest::Body request,
                                std::chrono::milliseconds timeout) {
  return await_reply(store, [&](auto done) { send(store, std::move(request), timeout, std::move(done)); });
}

void BackupRequests::send(Store& store, ClientRequest::Body request, std::chrono::milliseconds timeout,
                          std::function<void(ClientReply)> done) {
  store.submit({std::move(request), timeout_from(timeout)}, std::move(done));
}

namespace backup {

ClientScan selected_export(const ExportOptions& options, SharedSelection selection) {
  return {.bucket = options.bucket,
          .after = options.after,
          .limit = options.limit,
          .values = true,
          .exported = ExportRange{.first_token = options.first_token,
                                  .last_token = options.last_token,
                                  .all_acknowledged = true,
                                  .cut = options.cut.number,
                                  .keeper = options.cut.keeper,
                                  .selection = std::move(selection)}};
}

Result<SelectedPage> selected_page_from(ClientReply reply) {
  const Result<EncodedExport> encoded = result_from<EncodedExport>(std::move(reply));
  if (!encoded.ok()) return encoded.status();
  return decode_selected_page(encoded->bytes);
}

std::string cursor_at(Token token) { return base64(position_before(token)); }

}  // namespace backup
}  // namespace ringkv
