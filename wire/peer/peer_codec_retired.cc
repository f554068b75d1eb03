// The messages about retired boots. A list of batches begins with their count.
#include <cstdint>
#include <string>

#include "wire/peer/peer_codec_bodies.h"
#include "wire/peer/peer_codec_packed.h"
#include "wire/peer/peer_wire.pb.h"

namespace ringkv {

void fill(const BootsEnded& /*message*/, peer_wire::BootsEnded& /*body*/) {}

Status append_values(const BootsEnded& ended, WireCodec& /*codec*/, std::string& out) {
  ByteWriter writer(out);
  pack(ended.boots, writer);
  return {};
}

BootsEnded from_body(const peer_wire::BootsEnded& /*body*/, PeerIncoming& in) {
  ByteReader reader(in.peek_values());
  BootsEnded ended{unpack_actors(reader)};
  const bool has_mark = !ended.boots.empty() && is_mark(ended.boots.front());
  if (!reader.finished() || has_mark || ended.boots.size() > RetiredBatch::kBootsMax)
    in.fail("list of boots");
  in.drop_values();
  return ended;
}

void fill(const RetiredBatches& /*message*/, peer_wire::RetiredBatches& /*body*/) {}

Status append_values(const RetiredBatches& retired, WireCodec& /*codec*/, std::string& out) {
  ByteWriter writer(out);
  writer.varint(retired.batches.size());
  for (const RetiredBatch& batch : retired.batches) write_batch(batch, writer);
  return {};
}

RetiredBatches from_body(const peer_wire::RetiredBatches& /*body*/, PeerIncoming& in) {
  ByteReader reader(in.peek_values());
  RetiredBatches retired;
  const uint64_t count = reader.varint();
  if (count > RetiredBatches::kBatchesMax) reader.fail();
  while (reader.ok() && retired.batches.size() < count) retired.batches.push_back(read_batch(reader));
  if (!reader.finished()) in.fail("batch of retired boots");
  in.drop_values();
  return retired;
}

}  // namespace ringkv
