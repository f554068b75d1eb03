#include "tools/kvctl/redis/connection.h"

#include <algorithm>

#include "ringkv/text.h"
#include "tools/kvctl/redis/fields.h"

namespace ringkv::tools {
namespace {

constexpr size_t kReplyLineBytesMax = 4096;
constexpr int kReplyDepthMax = 2;  // that of SCAN

Status not_resp() { return unavailable("its reply is not in the Redis protocol"); }

}  // namespace

using Kind = RedisReply::Kind;

bool RedisReply::is_array_of(Kind item_kind) const {
  return kind == Kind::kArray && std::all_of(items.begin(), items.end(),
                                             [&](const RedisReply& item) { return item.kind == item_kind; });
}

Status at_source(const HostPort& address, const Status& status) {
  return status.with_message("the source " + escaped(address.to_text()) + ": " + status.message());
}

Result<std::vector<RedisReply>> RedisConnection::pipeline(const std::vector<RedisCommand>& commands) {
  std::string request;
  for (const RedisCommand& command : commands) {
    request += '*' + std::to_string(command.size()) + "\r\n";
    for (const std::string_view word : command)
      request.append('$' + std::to_string(word.size())).append("\r\n").append(word).append("\r\n");
  }
  if (const Status status = stream_->send(request); !status.ok()) return at_source(address_, status);
  room_bytes_ = kPipelineBytesMax;
  std::vector<RedisReply> replies;
  while (replies.size() < commands.size()) {
    Result<RedisReply> reply = read_reply(0);
    if (!reply.ok()) return at_source(address_, reply.status());
    replies.push_back(*std::move(reply));
  }
  return replies;
}

Result<RedisReply> RedisConnection::call(const RedisCommand& command, Kind expected) {
  Result<std::vector<RedisReply>> replies = pipeline({command});
  if (!replies.ok()) return replies.status();
  if (replies->front().kind != expected) return unexpected(command.front(), replies->front());
  return std::move(replies->front());
}

Status RedisConnection::unexpected(std::string_view command, const RedisReply& reply) const {
  // An error may quote the arguments of its command, so that of AUTH is never shown.
  if (command == "AUTH") return at_source(address_, forbidden("it refused the user or the password"));
  if (reply.is_error("NOAUTH"))
    return at_source(address_, forbidden("it needs a password; use --source-password-file or REDISCLI_AUTH"));
  const std::string what = "it answered " + std::string(command) + " with " +
                           (reply.kind == Kind::kError ? escaped(reply.text) : "an unexpected reply");
  return at_source(address_, reply.is_error("NOPERM") ? forbidden(what) : unavailable(what));
}

Status RedisConnection::fill() {
  if (!unread_.empty()) return {};
  const Result<std::string_view> received = stream_->receive();
  if (received.ok()) unread_ = *received;
  return received.status();
}

Result<std::string> RedisConnection::read_line() {
  std::string line;
  while (!line.ends_with('\n')) {
    if (Status status = fill(); !status.ok()) return status;
    const size_t size = std::min(unread_.find('\n'), unread_.size() - 1) + 1;
    if (line.size() + size > kReplyLineBytesMax) return not_resp();
    line += unread_.substr(0, size);
    unread_.remove_prefix(size);
  }
  if (!line.ends_with("\r\n")) return not_resp();
  line.resize(line.size() - 2);
  return line;
}

bool RedisConnection::reserve(uint64_t bytes) {
  if (bytes > room_bytes_) return false;
  room_bytes_ -= bytes;
  return true;
}

Result<RedisReply> RedisConnection::read_reply(int depth) {
  const Result<std::string> line = read_line();
  if (!line.ok()) return line.status();
  if (line->empty()) return not_resp();
  const char mark = line->front();
  const std::string_view rest = std::string_view(*line).substr(1);
  if (mark == '+' || mark == '-') {
    if (depth > 0 && !reserve(rest.size())) return RedisReply{Kind::kDropped};
    return RedisReply{.kind = mark == '+' ? Kind::kText : Kind::kError, .text = std::string(rest)};
  }
  const std::optional<int64_t> number = whole_number(rest);
  if (!number) return not_resp();
  if (mark == ':') return RedisReply{Kind::kNumber, *number};
  if (*number < -1 || (mark != '$' && (mark != '*' || depth == kReplyDepthMax))) return not_resp();
  if (*number == -1) return RedisReply();
  const auto size = static_cast<uint64_t>(*number);
  return mark == '$' ? read_bulk(size) : read_array(size, depth);
}

Result<RedisReply> RedisConnection::read_bulk(uint64_t size) {
  RedisReply reply{reserve(size) ? Kind::kText : Kind::kDropped};
  if (reply.kind == Kind::kText) reply.text.reserve(size);
  while (size > 0) {
    if (Status status = fill(); !status.ok()) return status;
    const std::string_view piece = unread_.substr(0, size);
    if (reply.kind == Kind::kText) reply.text += piece;
    unread_.remove_prefix(piece.size());
    size -= piece.size();
  }
  const Result<std::string> end = read_line();
  if (!end.ok()) return end.status();
  if (!end->empty()) return not_resp();
  return reply;
}

Result<RedisReply> RedisConnection::read_array(uint64_t count, int depth) {
  RedisReply reply{Kind::kArray};
  for (; count > 0; --count) {
    Result<RedisReply> item = read_reply(depth + 1);
    if (!item.ok()) return item;
    if (item->kind == Kind::kDropped || !reserve(sizeof(RedisReply))) reply = {Kind::kDropped};
    if (reply.kind == Kind::kArray) reply.items.push_back(*std::move(item));
  }
  return reply;
}

}  // namespace ringkv::tools
