// The messages of consistent buckets.
#include <memory>
#include <string>

#include "base/ring/stored_bucket.h"
#include "wire/peer/peer_codec_bodies.h"
#include "wire/peer/peer_wire.pb.h"

namespace ringkv {
namespace {

template <class Body>
void fill_register_name(const RegisterName& name, Body& body) {
  body.set_bucket(name.bucket);
  body.set_key(name.key);
}

template <class Body>
RegisterName register_name_from(const Body& body, PeerIncoming& in) {
  if (body.key().empty()) in.fail("key");
  return {.bucket = in.text(body.bucket(), kStoredBucketBytesMax, "bucket"),
          .key = in.text(body.key(), kKeyBytesMax, "key")};
}

Status append_register_record(const std::shared_ptr<const std::string>& record, std::string& out) {
  if (record != nullptr) out.append(*record);
  return {};
}

// An encoded record is never empty, so no bytes stand for no record.
std::shared_ptr<const std::string> take_register_record(PeerIncoming& in) {
  if (in.peek_values().empty()) return nullptr;
  return std::make_shared<const std::string>(in.take_all_values());
}

}  // namespace

void fill(const RegisterPrepare& message, peer_wire::RegisterPrepare& body) {
  fill_register_name(message.name, body);
  body.set_epoch(message.epoch);
  body.set_ballot(message.ballot);
}

RegisterPrepare from_body(const peer_wire::RegisterPrepare& body, PeerIncoming& in) {
  return {.name = register_name_from(body, in), .epoch = body.epoch(), .ballot = body.ballot()};
}

void fill(const RegisterPromise& message, peer_wire::RegisterPromise& body) {
  body.set_replica(message.replica.value);
  fill_status_of(message.status, body);
  body.set_promised(message.promised);
}

Status append_values(const RegisterPromise& promise, WireCodec& /*client_codec*/, std::string& out) {
  return append_register_record(promise.record, out);
}

RegisterPromise from_body(const peer_wire::RegisterPromise& body, PeerIncoming& in) {
  return {.replica = {body.replica()},
          .status = status_from(body, in),
          .promised = body.promised(),
          .record = take_register_record(in)};
}

void fill(const RegisterAccept& message, peer_wire::RegisterAccept& body) {
  fill_register_name(message.name, body);
  body.set_revision(message.descent.revision);
  body.set_replaced_revision(message.descent.replaced);
  body.set_epoch(message.epoch);
}

Status append_values(const RegisterAccept& accept, WireCodec& /*client_codec*/, std::string& out) {
  return append_register_record(accept.record, out);
}

RegisterAccept from_body(const peer_wire::RegisterAccept& body, PeerIncoming& in) {
  if (in.peek_values().empty()) in.fail("record");
  return {.name = register_name_from(body, in),
          .epoch = body.epoch(),
          .record = take_register_record(in),
          .descent = {body.revision(), body.replaced_revision()}};
}

void fill(const RegisterVote& message, peer_wire::RegisterVote& body) {
  body.set_replica(message.replica.value);
  fill_status_of(message.status, body);
  body.set_promised(message.promised);
}

RegisterVote from_body(const peer_wire::RegisterVote& body, PeerIncoming& in) {
  return {.replica = {body.replica()}, .status = status_from(body, in), .promised = body.promised()};
}

void fill(const RegisterRead& message, peer_wire::RegisterRead& body) {
  fill_register_name(message.name, body);
}

RegisterRead from_body(const peer_wire::RegisterRead& body, PeerIncoming& in) {
  return {.name = register_name_from(body, in)};
}

void fill(const RegisterReadReply& message, peer_wire::RegisterReadReply& body) {
  body.set_replica(message.replica.value);
  fill_status_of(message.status, body);
}

Status append_values(const RegisterReadReply& reply, WireCodec& /*client_codec*/, std::string& out) {
  return append_register_record(reply.record, out);
}

RegisterReadReply from_body(const peer_wire::RegisterReadReply& body, PeerIncoming& in) {
  return {.replica = {body.replica()}, .status = status_from(body, in), .record = take_register_record(in)};
}

}  // namespace ringkv
