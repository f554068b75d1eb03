// What a client says of a request that its caller can't know: its subject, what may have become of it, and
// how to learn.
#pragma once

#include <string>
#include <string_view>

#include "base/requests/client_message.h"
#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

// nullptr: it isn't about one key.
const std::string* key_of(const ClientRequest& request);

// A change that has no name by which it could be repeated.
bool is_nameless_change(const ClientRequest& request);

// Asking twice does no harm.
bool is_read(const ClientRequest& request);

// "key 'a': ", "bucket 'b': " or "".
std::string subject_of(const ClientRequest& request);

// "5 s", "1500 ms".
std::string text_of(Duration duration);

// It can be tried again anywhere, as if for the first time.
bool says_nothing_was_written(const Status& status);

// Whether a repetition's failure holds for its whole operation. Only the boot that was tried first knows of
// the first try, and shuts it out should it come late; but it takes another repetition that does, unless that
// is as wrong as this one. FORBIDDEN never holds: the node checks rights before it looks for the first try.
bool is_last_word(const ClientReply& failure, Boot first_tried, bool repetition_may_come);

// UNKNOWN_OUTCOME, with the name by which the operation can be repeated.
Status unknown_put(const ClientRequest& request, std::string_view why);
// Like unknown_put(), for a repetition that has ended with `failure`. If no further one can settle the write,
// the result has a reason, and doesn't advise repeating.
Status unknown_repetition(const ClientRequest& request, const Status& failure);
// A copy of `put` with only the fields that unknown_put() and the functions below read.
ClientPut name_of_write(const ClientPut& put);
// For a put that its caller has repeated with an operation id. Unless the failure in `reply` holds for the
// first try too, it becomes UNKNOWN_OUTCOME.
void keep_repetition_unknown(const ClientPut& repeated, ClientReply& reply);
// Adds the operation id to a receipt or an unknown outcome. An answer that another node gave for a forwarded
// put arrives without it.
void name_operation(ClientReply& reply, const OperationId& operation, Boot first_tried);
Status unknown_change(const ClientRequest& request, std::string_view why);

}  // namespace ringkv
