#include "wire/frame.h"

#include <cstring>

#include "base/check.h"
#include "base/crc32c.h"
#include "base/text.h"
#include "wire/foreign_traffic.h"

namespace ringkv {
namespace {

constexpr size_t kLengthBytes = 4;
constexpr size_t kChecksumEnd = 8;
constexpr size_t kMessageBytesAt = 12;
constexpr size_t kRequestAt = 16;
constexpr size_t kEpochAt = 24;

template <class Number>
Number get(std::string_view bytes, size_t at) {
  Number number{};
  std::memcpy(&number, bytes.data() + at, sizeof number);
  return number;
}

void put_u32(std::string& out, size_t at, size_t value) {
  const auto narrow = static_cast<uint32_t>(value);
  std::memcpy(out.data() + at, &narrow, sizeof narrow);
}

[[gnu::cold]] Status wrong_frame_length(std::string_view available, size_t bytes, size_t frame_bytes_max) {
  if (available.starts_with("HTTP"))
    return invalid_argument(
               "this is an HTTP port; clients need the node's client port (default 7401), "
               "and other nodes its peer port (default 7400)")
        .with_reason(StatusReason::kDialedHttpPort);
  const std::string_view protocol = foreign_protocol_of(available);
  if (!protocol.empty())
    return invalid_argument(cat(protocol, " traffic, but this port speaks only ringkv's own protocol"));
  return invalid_argument(
      cat("a frame of ", bytes, " bytes; ", kFrameHeaderBytes, " to ", frame_bytes_max, " are allowed here"));
}

}  // namespace

Frame read_frame_header(std::string_view available) {
  CHECK(available.size() >= kFrameHeaderBytes);
  return {.type = get<FrameType>(available, kChecksumEnd),
          .request = get<uint64_t>(available, kRequestAt),
          .epoch = get<uint64_t>(available, kEpochAt),
          .bytes = kLengthBytes + get<uint32_t>(available, 0)};
}

Result<std::optional<Frame>> read_frame(std::string_view available, size_t frame_bytes_max) {
  const std::optional<Frame> not_yet;
  if (available.size() < kLengthBytes) return not_yet;
  const size_t bytes = kLengthBytes + get<uint32_t>(available, 0);
  if (bytes < kFrameHeaderBytes || bytes > frame_bytes_max)
    return wrong_frame_length(available, bytes, frame_bytes_max);
  if (available.size() < kFrameHeaderBytes) return not_yet;

  Frame frame = read_frame_header(available);
  const uint32_t checksum = get<uint32_t>(available, kLengthBytes);
  const size_t message_bytes = get<uint32_t>(available, kMessageBytesAt);
  if (get<uint32_t>(available, kChecksumEnd) > UINT8_MAX)
    return invalid_argument("a frame whose reserved bytes aren't zero");
  if (message_bytes > bytes - kFrameHeaderBytes)
    return invalid_argument(cat("a frame of ", bytes, " bytes with a message of ", message_bytes));
  if (available.size() < bytes) return not_yet;

  if (crc32c(available.substr(kChecksumEnd, bytes - kChecksumEnd)) != checksum)
    return invalid_argument("a frame with a wrong checksum");
  frame.message = available.substr(kFrameHeaderBytes, message_bytes);
  frame.values =
      available.substr(kFrameHeaderBytes + message_bytes, bytes - kFrameHeaderBytes - message_bytes);
  return std::optional<Frame>(frame);
}

FrameWriter::FrameWriter(std::string& out, FrameType type, uint64_t request, uint64_t epoch)
    : out_(out), start_(out.size()) {
  // Length, checksum and the message's bytes are known when it is finished.
  const uint64_t header[] = {0, static_cast<uint8_t>(type), request, epoch};
  static_assert(sizeof header == kFrameHeaderBytes);
  out_.append(reinterpret_cast<const char*>(header), sizeof header);
}

void FrameWriter::begin_values() { values_start_ = out_.size(); }

void FrameWriter::finish() {
  if (values_start_ == 0) values_start_ = out_.size();
  CHECK(out_.size() - start_ <= UINT32_MAX);
  put_u32(out_, start_, out_.size() - start_ - kLengthBytes);
  put_u32(out_, start_ + kMessageBytesAt, values_start_ - start_ - kFrameHeaderBytes);
  const uint32_t checksum = crc32c(std::string_view(out_).substr(start_ + kChecksumEnd));
  put_u32(out_, start_ + kLengthBytes, checksum);
}

}  // namespace ringkv
