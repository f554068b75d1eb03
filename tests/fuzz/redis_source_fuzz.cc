// libFuzzer: any replies of the source of `kvctl load redis://…` give the same keys and the same error,
// however they are cut.
//
// The first byte says how long the pieces are. The rest answers INFO, perhaps CLUSTER NODES, and a scan.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/check.h"
#include "tools/kvctl/redis/command_usage.h"
#include "tools/kvctl/redis/scanner.h"
#include "tools/kvctl/redis/servers.h"

namespace ringkv::tools {
namespace {

class RecordedStream : public RedisStream {
 public:
  RecordedStream(std::string_view bytes, size_t piece_bytes) : bytes_(bytes), piece_bytes_(piece_bytes) {}

  Status send(std::string_view /*bytes*/) override { return {}; }

  Result<std::string_view> receive() override {
    if (bytes_.empty()) return unavailable("closed");
    const std::string_view piece = bytes_.substr(0, piece_bytes_);
    bytes_.remove_prefix(piece.size());
    return piece;
  }

 private:
  std::string_view bytes_;
  const size_t piece_bytes_;
};

std::string transcript(std::string_view bytes, size_t piece_bytes) {
  RedisConnection connection({}, std::make_unique<RecordedStream>(bytes, piece_bytes));
  const Result<RedisServer> server = describe_server(connection, {}, 0);
  std::string text = server.ok() ? server->slots : server.status().message();
  if (!server.ok()) return text;
  const auto take = [&text](const RedisKey& key) {
    CHECK(key.state != RedisKey::State::kRetried);
    text += key.entry.key + key.type + key.fault;
    if (key.state != RedisKey::State::kGood) return Status();
    CHECK(key.entry.values.size() == 1 && key.entry.expires_at_ms.size() == 1);
    CHECK(key.entry.entries.empty() == (key.entry.type == ValueType::kString));
    text += key.entry.values.front();
    for (const ValueEntry& entry : key.entry.entries) text += entry.name + entry.value;
    return Status();
  };
  const Status status = RedisScanner(connection, SurveyedClock(), take).run();
  return text + status.message();
}

void check_replies(std::string_view bytes, size_t piece_bytes) {
  CHECK(transcript(bytes, piece_bytes) == transcript(bytes, std::string_view::npos));
  CommandUsage usage;
  usage.add(bytes);
  for (const std::string& line : usage.lines()) CHECK(line.find_first_of("\x1b\r\n") == std::string::npos);
}

}  // namespace
}  // namespace ringkv::tools

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  ringkv::tools::check_replies({reinterpret_cast<const char*>(data) + 1, size - 1}, size_t{1} + data[0]);
  return 0;
}
