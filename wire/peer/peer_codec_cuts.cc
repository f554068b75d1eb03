// The messages of cuts. In the raw bytes of a PinReply, numbers without a size are varints:
//
//   n | each: u64 node, hints | n | each: partition, u64 low, u64 high
#include "base/bytes.h"
#include "base/ring/ring_description.h"
#include "wire/peer/peer_codec_bodies.h"
#include "wire/peer/peer_wire.pb.h"

namespace ringkv {

void fill(const PinRequest& message, peer_wire::PinRequest& body) {
  body.set_cut(message.cut);
  body.set_step(static_cast<uint32_t>(message.step));
  body.set_pin(message.pin);
}

PinRequest from_body(const peer_wire::PinRequest& body, PeerIncoming& in) {
  return {body.cut(), in.choice(body.step(), PinStep::kDrop, "step"), body.pin()};
}

void fill(const PinReply& message, peer_wire::PinReply& body) {
  body.set_cut(message.cut);
  body.set_step(static_cast<uint32_t>(message.step));
  body.set_pin(message.pin);
  fill_status_of(message.status, body);
  body.set_ring_digest(message.ring_digest);
}

Status append_values(const PinReply& reply, WireCodec&, std::string& out) {
  ByteWriter writer(out);
  writer.varint(reply.hints.size());
  for (const auto& [node, hints] : reply.hints) {
    writer.u64(node.value);
    writer.varint(hints);
  }
  writer.varint(reply.digests.size());
  for (const auto& [partition, digest] : reply.digests) {
    writer.varint(partition);
    writer.u64(digest.low);
    writer.u64(digest.high);
  }
  return {};
}

PinReply from_body(const peer_wire::PinReply& body, PeerIncoming& in) {
  constexpr size_t kHintedNodesMax = size_t{4} * kMembersMax;  // Former members may have hints too.
  PinReply reply{body.cut(), in.choice(body.step(), PinStep::kRelease, "step"), body.pin(),
                 status_from(body, in), in.text(body.ring_digest(), kDigestBytesMax, "digest")};
  ByteReader reader(in.peek_values());
  for (size_t left = reader.count(9); left > 0 && reader.ok(); --left) {
    if (left > kHintedNodesMax) reader.fail();
    const NodeId node{reader.u64()};
    reply.hints[node] = reader.varint();
  }
  for (size_t left = reader.count(17); left > 0 && reader.ok(); --left) {
    const uint64_t partition = reader.varint();
    if (partition >= kPartitionsMax) reader.fail();
    reply.digests[static_cast<Partition>(partition)] = {reader.u64(), reader.u64()};
  }
  if (!reader.finished()) in.fail("hints and digests");
  in.drop_values();
  return reply;
}

}  // namespace ringkv
