#include "tools/formats/byte_stream.h"

namespace ringkv::tools {

std::string_view ByteStream::peek(size_t count) {
  while (buffer_.size() - taken_ < count && !drained_) {
    buffer_.erase(0, std::exchange(taken_, 0));
    const size_t before = buffer_.size();
    failure_ = source_->read(buffer_);
    drained_ = !failure_.ok() || buffer_.size() == before;
  }
  return std::string_view(buffer_).substr(taken_, count);
}

char ByteStream::take() {
  const char byte = buffer_[taken_++];
  if (byte == '\r' || (byte == '\n' && !after_carriage_return_)) ++line_;
  column_ = is_line_end(byte) ? 0 : column_ + 1;
  after_carriage_return_ = byte == '\r';
  return byte;
}

void ByteStream::skip(size_t count) {
  for (; count > 0; --count) take();
}

void ByteStream::skip_line_end() {
  if (take() == '\r' && peek(1) == "\n") take();
}

std::string_view ByteStream::take_ordinary(char stop) {
  const size_t first = taken_;
  size_t end = first;
  for (; end < buffer_.size(); ++end) {
    const char byte = buffer_[end];
    if (byte == '"' || byte == '\\' || byte == stop || is_line_end(byte)) break;
  }
  taken_ = end;
  column_ += end - first;
  if (end > first) after_carriage_return_ = false;
  return std::string_view(buffer_).substr(first, end - first);
}

Status ByteStream::read(std::string& out) {
  if (next() == kEnd) return failure_;
  out.append(buffer_, taken_);
  taken_ = buffer_.size();
  return {};
}

}  // namespace ringkv::tools
