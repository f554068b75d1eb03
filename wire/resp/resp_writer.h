// Appends replies for Redis clients to a string, in RESP2 or RESP3.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace ringkv {

inline constexpr size_t kRespReplyBytesMax = size_t{64} << 20;

enum class RespVersion : uint8_t { k2 = 2, k3 = 3 };

class RespWriter {
 public:
  RespWriter(std::string& out, RespVersion version) : out_(out), version_(version) {}

  // The size of the string, including what it held before.
  size_t bytes() const { return out_.size(); }

  // A command whose reply repeats values stops when the writer is full. Its caller then sends an error
  // instead.
  bool is_full() const { return out_.size() > bytes_max_; }
  void set_bytes_max(size_t bytes) { bytes_max_ = bytes; }

  RespVersion version() const { return version_; }
  // Applies to what is written from here on.
  void set_version(RespVersion version) { version_ = version; }

  void ok() { out_ += "+OK\r\n"; }
  // In these two, line breaks become spaces. An error begins with its code, such as "ERR".
  void simple(std::string_view text) { line('+', text); }
  void error(std::string_view text) { line('-', text); }
  void integer(int64_t number) { number_line(':', number); }
  void bulk(std::string_view bytes);
  // Text for people: a verbatim string in RESP3.
  void text(std::string_view text);
  void null() { out_ += version_ == RespVersion::k3 ? "_\r\n" : "$-1\r\n"; }
  void null_array() { out_ += version_ == RespVersion::k3 ? "_\r\n" : "*-1\r\n"; }

  // The elements must follow. RESP2 has arrays for all three.
  void array(size_t elements) { number_line('*', static_cast<int64_t>(elements)); }
  void set(size_t elements);
  void map(size_t pairs);
  // Begins a message to a subscriber, which is an array in RESP2.
  void push(size_t elements) {
    number_line(version_ == RespVersion::k3 ? '>' : '*', static_cast<int64_t>(elements));
  }

  // Appends replies that another writer has encoded.
  void encoded(std::string_view replies) { out_ += replies; }

 private:
  void line(char type, std::string_view text);
  void number_line(char type, int64_t number);

  std::string& out_;
  RespVersion version_;
  size_t bytes_max_ = kRespReplyBytesMax;
};

}  // namespace ringkv
