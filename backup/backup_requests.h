// The requests of backups and restores that have no public call. Only BackupRequests does I/O.
#pragma once

#include <chrono>
#include <functional>

#include "base/requests/client_message.h"
#include "base/requests/whole_key_codec.h"
#include "ringkv/store.h"

namespace ringkv {

// The public header names this class as a friend, so its functions would be exported.
class BackupRequests {
 public:
  // Waits for the reply.
  [[gnu::visibility("hidden")]] static ClientReply ask(Store& store, ClientRequest::Body request,
                                                       std::chrono::milliseconds timeout);
  // The store's thread calls `done`.
  [[gnu::visibility("hidden")]] static void send(Store& store, ClientRequest::Body request,
                                                 std::chrono::milliseconds timeout,
                                                 std::function<void(ClientReply)> done);
};

namespace backup {

// It ignores the prefix and the first key of `options`, and always asks for values.
ClientScan selected_export(const ExportOptions& options, SharedSelection selection);
// FORBIDDEN if the node runs a release without fingerprints.
Result<SelectedPage> selected_page_from(ClientReply reply);

// The cursor with which an export goes on at this token.
std::string cursor_at(Token token);

}  // namespace backup
}  // namespace ringkv
