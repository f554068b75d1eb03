// Writes and reads one report in the Protobuf encoding, by its entry in base/requests/report_fields.h. The
// bytes are those of a proto3 message: text is `bytes`, integers are unsigned, lists of integers are packed,
// and a field that is not optional is left out if it is zero. Unknown fields are skipped.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "base/bytes.h"
#include "base/requests/report_fields.h"

namespace ringkv::reports {

enum class WireType : uint8_t { kVarint = 0, kFixed64 = 1, kBytes = 2, kFixed32 = 5 };

template <class T>
WireType wire_type_of(const Field& field) {
  if (std::is_floating_point_v<T> || field.form == Form::kHex) return WireType::kFixed64;
  return std::is_integral_v<T> || std::is_enum_v<T> ? WireType::kVarint : WireType::kBytes;
}

class MessageWriter {
 public:
  template <class Report>
  void add_fields(const Report& report) {
    Fields<Report>::each([&](auto member, const Field& field) {
      if (field.number != kNotSent) add(field, report.*member);
    });
  }

  template <class T>
  void add(const Field& field, const T& value) {
    if constexpr (std::is_scalar_v<T> || std::is_same_v<T, std::string>) {
      if (value == T()) return;
    }
    add_value(field, value);
  }
  template <class T>
  void add(const Field& field, const std::optional<T>& value) {
    if (value) add_value(field, *value);
  }
  template <class T>
  void add(const Field& field, const std::vector<T>& values) {
    if constexpr (std::is_integral_v<T>) {
      std::string packed;
      for (const T value : values) ByteWriter(packed).varint(value);
      add(field, packed);
    } else {
      for (const T& value : values) add_value(field, value);
    }
  }

  void add(const Field& field, const Indexes& indexes) {
    for (const auto& [name, fields] : indexes) add_value(field, NamedIndex{name, fields});
  }

  std::string finish() const {
    std::string bytes;
    for (const auto& [number, encoded] : fields_) bytes += encoded;
    return bytes;
  }

 private:
  template <class T>
  void add_value(const Field& field, const T& value) {
    ByteWriter out(fields_[field.number]);
    const WireType type = wire_type_of<T>(field);
    out.varint(uint64_t{field.number} << 3 | static_cast<uint8_t>(type));
    if constexpr (std::is_floating_point_v<T>) {
      out.f64(value);
    } else if constexpr (std::is_integral_v<T>) {
      type == WireType::kFixed64 ? out.u64(value) : out.varint(value);
    } else if constexpr (std::is_same_v<T, Scope>) {
      out.varint(value == Scope::kLocal ? 1 : 0);
    } else if constexpr (std::is_same_v<T, std::string>) {
      out.string(value);
    } else {
      MessageWriter nested;
      nested.add_fields(value);
      out.string(nested.finish());
    }
  }

  std::map<uint32_t, std::string> fields_;  // Protobuf writes them in the order of their numbers
};

// A failure sticks, so the caller checks ok() once at the end.
class MessageReader {
 public:
  // Two bytes can stand for an empty list element of hundreds, so the elements of all lists are bounded.
  static constexpr size_t kElementBytesMax = size_t{64} << 20;

  template <class Report>
  void read_fields(std::string_view bytes, Report& report) {
    // An absent field is zero, whatever default the struct gives it.
    Fields<Report>::each([&](auto member, const Field&) { report.*member = {}; });
    each_entry(bytes, [&](const Entry& entry) {
      Fields<Report>::each([&](auto member, const Field& field) {
        if (field.number == entry.number) take(field, entry, report.*member);
      });
    });
  }

  template <class T>
  void read_list(std::string_view bytes, const Field& field, std::vector<T>& values) {
    each_entry(bytes, [&](const Entry& entry) {
      if (field.number == entry.number) take(field, entry, values);
    });
  }

  bool ok() const { return ok_; }

 private:
  struct Entry {
    uint64_t number = 0;
    WireType type = WireType::kVarint;
    uint64_t bits = 0;
    std::string_view bytes = {};
  };

  static Entry read_entry(ByteReader& in) {
    const uint64_t tag = in.varint();
    Entry entry{.number = tag >> 3, .type = static_cast<WireType>(tag & 7)};
    if (entry.number == 0) in.fail();
    switch (entry.type) {
      case WireType::kVarint:
        entry.bits = in.varint();
        break;
      case WireType::kFixed64:
        entry.bits = in.u64();
        break;
      case WireType::kBytes:
        entry.bytes = in.string(in.rest().size());
        break;
      case WireType::kFixed32:
        entry.bits = in.u32();
        break;
      default:
        in.fail();
    }
    return entry;
  }

  template <class Take>
  void each_entry(std::string_view bytes, const Take& take_entry) {
    ByteReader in(bytes);
    while (ok_ && !in.at_end()) {
      const Entry entry = read_entry(in);
      if (!in.ok()) ok_ = false;
      if (ok_) take_entry(entry);
    }
  }

  // Like Protobuf, these skip an entry whose wire type doesn't fit its field.
  template <class T>
  void take(const Field& field, const Entry& entry, T& value) {
    if (entry.type != wire_type_of<T>(field)) return;
    if constexpr (std::is_floating_point_v<T>) {
      value = std::bit_cast<T>(entry.bits);
    } else if constexpr (std::is_integral_v<T>) {
      value = static_cast<T>(entry.bits);
    } else if constexpr (std::is_same_v<T, Scope>) {
      value = entry.bits == 1 ? Scope::kLocal : Scope::kGlobal;
    } else if constexpr (std::is_same_v<T, std::string>) {
      value = entry.bytes;
    } else {
      read_fields(entry.bytes, value);
    }
  }
  template <class T>
  void take(const Field& field, const Entry& entry, std::optional<T>& value) {
    if (entry.type == wire_type_of<T>(field)) take(field, entry, value.emplace());
  }
  template <class T>
  void take(const Field& field, const Entry& entry, std::vector<T>& values) {
    if (entry.type == wire_type_of<T>(field)) {
      if (has_room_for(sizeof(T))) take(field, entry, values.emplace_back());
    } else if constexpr (std::is_integral_v<T>) {
      ByteReader packed(entry.bytes);
      while (!packed.at_end() && has_room_for(sizeof(T))) values.push_back(static_cast<T>(packed.varint()));
      if (!packed.ok()) ok_ = false;
    }
  }

  void take(const Field& field, const Entry& entry, Indexes& indexes) {
    if (entry.type != WireType::kBytes || !has_room_for(2 * sizeof(NamedIndex))) return;
    NamedIndex index;
    take(field, entry, index);
    indexes[index.name] = std::move(index.fields);
  }

  bool has_room_for(size_t bytes) {
    element_bytes_ += bytes;
    if (element_bytes_ > kElementBytesMax) ok_ = false;
    return ok_;
  }

  bool ok_ = true;
  size_t element_bytes_ = 0;
};

}  // namespace ringkv::reports
