#include "base/requests/partial_read.h"

#include <utility>

#include "base/bytes.h"

// The operation's entries are the names. Its value has the rest:
//
//   u8 what, u8 with values, varint first, varint last, varint count
namespace ringkv {

Operation partial_read(const PartialRead& read, std::vector<ValueEntry> names) {
  Operation operation{.kind = kPartialReadOperation, .entries = std::move(names)};
  ByteWriter out(operation.value);
  out.u8(static_cast<uint8_t>(read.what));
  out.u8(read.with_values ? 1 : 0);
  out.varint(static_cast<uint64_t>(read.first));
  out.varint(static_cast<uint64_t>(read.last));
  out.varint(read.count);
  return operation;
}

std::optional<PartialRead> partial_read_in(const Operation& operation) {
  ByteReader in(operation.value);
  const PartialRead read{.what = static_cast<PartialRead::Of>(in.u8()),
                         .with_values = in.u8() != 0,
                         .first = static_cast<int64_t>(in.varint()),
                         .last = static_cast<int64_t>(in.varint()),
                         .count = in.varint()};
  const bool takes_names = read.what == PartialRead::Of::kNamedEntries;
  if (!is_partial_read(operation) || !in.finished() || read.what > PartialRead::Of::kSample)
    return std::nullopt;
  if (takes_names == operation.entries.empty() || operation.get) return std::nullopt;
  return read;
}

}  // namespace ringkv
