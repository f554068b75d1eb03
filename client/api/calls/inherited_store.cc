#include "client/api/calls/inherited_store.h"

#include <utility>
#include <variant>

#include "client/api/calls/client_wording.h"
#include "client/api/calls/own_thread.h"

namespace ringkv {

Status inherited_store_error() {
  return forbidden(
      "this store was inherited through fork() and works only in the parent process: open it or connect "
      "again in this process");
}

void refuse_call(const Store& store, const ClientRequest& request, Status why,
                 std::function<void(ClientReply)> done) {
  const auto* put = std::get_if<ClientPut>(&request.body);
  if (put != nullptr && put->first_tried) why = unknown_repetition(request, why);
  call_back_in_turn(store, [done = std::move(done), why] { done({.status = why}); });
}

}  // namespace ringkv
