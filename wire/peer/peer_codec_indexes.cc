// The messages of indexes. The raw bytes of an IndexReadReply are its entries:
//
//   varint entries | each: string key, u8 size bits
#include "base/bytes.h"
#include "wire/peer/peer_codec_bodies.h"
#include "wire/peer/peer_wire.pb.h"

namespace ringkv {

void fill(const IndexRead& message, peer_wire::IndexRead& body) {
  body.set_index(message.index);
  body.set_lower(message.bounds.lower);
  body.set_upper(message.bounds.upper);
  body.set_reverse(message.bounds.reverse);
  body.set_entries_max(message.entries_max);
}

IndexRead from_body(const peer_wire::IndexRead& body, PeerIncoming& /*in*/) {
  return {.index = body.index(),
          .bounds = {body.lower(), body.upper(), body.reverse()},
          .entries_max = body.entries_max()};
}

void fill(const IndexReadReply& message, peer_wire::IndexReadReply& body) {
  body.set_replica(message.replica.value);
  fill_status_of(message.status, body);
  body.set_last(message.last);
}

Status append_values(const IndexReadReply& reply, WireCodec&, std::string& out) {
  ByteWriter writer(out);
  writer.varint(reply.entries.size());
  for (const IndexReadReply::Entry& entry : reply.entries) {
    writer.string(entry.key);
    writer.u8(entry.size_bits);
  }
  return {};
}

IndexReadReply from_body(const peer_wire::IndexReadReply& body, PeerIncoming& in) {
  IndexReadReply reply{.replica = {body.replica()}, .status = status_from(body, in), .last = body.last()};
  ByteReader reader(in.peek_values());
  for (size_t left = reader.count(2); left > 0 && reader.ok(); --left) {
    if (left > kIndexEntriesOfPageMax) reader.fail();
    reply.entries.push_back({std::string(reader.string(reader.rest().size())), reader.u8()});
  }
  if (!reader.finished()) in.fail("entries");
  in.drop_values();
  return reply;
}

}  // namespace ringkv
