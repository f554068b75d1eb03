#include "tools/simulation/machines/simulated_redis_client.h"

#include <utility>

#include "base/text.h"

namespace ringkv::simulation {
namespace {

constexpr std::string_view kRedisLineEnd = "\r\n";
constexpr std::string_view kBucketSelected = "+OK\r\n";

std::string encoded_command(const SimulatedRedisClient::Command& command) {
  std::string bytes = cat("*", command.size(), kRedisLineEnd);
  for (const std::string& word : command) bytes += cat("$", word.size(), kRedisLineEnd, word, kRedisLineEnd);
  return bytes;
}

// Returns nothing until the whole reply is there.
std::optional<SimulatedRedisClient::Reply> first_redis_reply(std::string_view bytes) {
  using Reply = SimulatedRedisClient::Reply;
  const size_t line_end = bytes.find(kRedisLineEnd);
  if (line_end == std::string_view::npos) return std::nullopt;
  if (bytes.front() != '$') return Reply{bytes.front(), std::string(bytes.substr(1, line_end - 1))};
  if (bytes.starts_with("$-1")) return Reply{'$'};
  const std::string_view rest = bytes.substr(line_end + kRedisLineEnd.size());
  const size_t text_end = rest.find(kRedisLineEnd);
  if (text_end == std::string_view::npos) return std::nullopt;
  return Reply{'$', std::string(rest.substr(0, text_end))};
}

}  // namespace

SimulatedRedisClient::SimulatedRedisClient(SimulatedNetwork& network, std::string name)
    : host_(network, std::move(name)) {
  host_.attach(*this, [this] { host_.flush(); });
}

void SimulatedRedisClient::call(const Address& port, const std::string& bucket, const Command& command,
                                Done done) {
  calls_[host_.connect(port, {})] = {encoded_command({"SELECT", bucket}) + encoded_command(command),
                                     std::move(done)};
}

void SimulatedRedisClient::on_connected(ConnectionId connection, const VerifiedIdentity&) {
  host_.output(connection) += calls_.at(connection).request;
}

// If SELECT has failed, its error is the reply.
size_t SimulatedRedisClient::on_bytes(ConnectionId connection, std::string_view available) {
  const std::optional<Reply> reply = first_redis_reply(
      available.substr(available.starts_with(kBucketSelected) ? kBucketSelected.size() : 0));
  if (!reply) return 0;
  const Call ended = std::move(calls_.extract(connection).mapped());
  host_.close(connection);
  ended.done(*reply);
  return available.size();
}

void SimulatedRedisClient::on_closed(ConnectionId connection, const Status& why) {
  const auto ended = calls_.extract(connection);
  if (!ended.empty()) ended.mapped().done({.text = why.to_string()});
}

}  // namespace ringkv::simulation
