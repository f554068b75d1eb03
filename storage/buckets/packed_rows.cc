#include "storage/buckets/packed_rows.h"

#include <algorithm>
#include <array>

namespace ringkv {
namespace {

std::string_view next_packed_row(ByteReader& chunk) { return chunk.bytes(chunk.varint()); }

// Returns the offset behind so many rows, or the chunk's end. It counts `rows` down for each one that it
// passes.
size_t pass_packed_rows(std::string_view chunk, size_t offset, size_t& rows) {
  for (; rows > 0 && offset < chunk.size(); --rows) {
    const auto short_length = static_cast<uint8_t>(chunk[offset]);
    if (short_length < 0x80) {
      offset += 1 + short_length;
      continue;
    }
    ByteReader reader(chunk.substr(offset));
    next_packed_row(reader);
    offset = chunk.size() - reader.rest().size();
  }
  return offset;
}

// A string would double its capacity by itself, and never give it back.
void fit_capacity(std::string& chunk, size_t size) {
  const size_t inline_bytes = std::string().capacity();
  const size_t needed = std::max(size, chunk.size());
  if (needed <= chunk.capacity() && chunk.capacity() <= 2 * (needed + inline_bytes)) return;
  std::string fitted;
  fitted.reserve(needed + needed / 8);
  fitted = chunk;
  chunk.swap(fitted);
}

}  // namespace

BucketRow PackedRows::find(BucketNumber bucket) const {
  if (bucket / kBucketsOfChunk >= chunks_.size()) return {};
  const std::string_view chunk = chunks_[bucket / kBucketsOfChunk];
  size_t before = bucket % kBucketsOfChunk;
  ByteReader reader(chunk.substr(pass_packed_rows(chunk, 0, before)));
  return reader.at_end() ? BucketRow() : decode_row(next_packed_row(reader));
}

std::vector<std::pair<BucketNumber, BucketRow>> PackedRows::all() const {
  std::vector<std::pair<BucketNumber, BucketRow>> rows;
  for (size_t i = 0; i < chunks_.size(); ++i) {
    ByteReader chunk(chunks_[i]);
    for (auto bucket = static_cast<BucketNumber>(i * kBucketsOfChunk); !chunk.at_end(); ++bucket) {
      const std::string_view row = next_packed_row(chunk);
      if (!row.empty()) rows.emplace_back(bucket, decode_row(row));
    }
  }
  return rows;
}

void PackedRows::set(BucketNumber bucket, const BucketRow& row) {
  if (bucket / kBucketsOfChunk >= chunks_.size()) chunks_.resize(bucket / kBucketsOfChunk + 1);
  std::string& chunk = chunks_[bucket / kBucketsOfChunk];
  // The missing buckets lie behind the chunk's end, and get the length 0.
  size_t missing = bucket % kBucketsOfChunk;
  const size_t begin = pass_packed_rows(chunk, 0, missing);
  size_t own = 1;
  const size_t old_size = pass_packed_rows(chunk, begin, own) - begin;

  const EncodedCounts encoded(row.counts);
  const std::string_view counts = row.counts.records > 0 ? encoded.bytes() : "";
  const std::string_view positions = row.positions.bytes();
  std::array<char, kVarintBytesMax> length;
  const size_t length_size = write_varint(counts.size() + positions.size(), length.data());
  const size_t new_size = missing + length_size + counts.size() + positions.size();
  if (new_size != old_size) {
    fit_capacity(chunk, chunk.size() - old_size + new_size);
    chunk.replace(begin, old_size, new_size, '\0');
  }
  char* out = std::copy_n(length.data(), length_size, &chunk[begin + missing]);
  out = std::copy(counts.begin(), counts.end(), out);
  std::copy(positions.begin(), positions.end(), out);
}

size_t PackedRows::memory_bytes() const {
  size_t bytes = sizeof *this + chunks_.capacity() * sizeof(std::string);
  for (const std::string& chunk : chunks_) bytes += chunk.capacity();
  return bytes;
}

}  // namespace ringkv
