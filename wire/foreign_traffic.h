// Recognizes other protocols where ringkv's frames were expected, so that the error can name the mistake.
#pragma once

#include <string>
#include <string_view>

namespace ringkv {

// Names the protocol whose requests begin like `bytes`, or returns an empty name.
std::string_view foreign_protocol_of(std::string_view bytes);

// If `bytes` begin an HTTP request, appends a response that curl or a browser can show. `port` is "client" or
// "peer".
void answer_stray_http(std::string_view bytes, std::string_view port, std::string& out);

}  // namespace ringkv
