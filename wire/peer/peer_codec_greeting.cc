// Greetings and joins.
#include <utility>

#include "base/ring/ring_description.h"
#include "gossip/peer_book.h"
#include "wire/append_message.h"
#include "wire/peer/peer_codec.h"
#include "wire/peer/peer_codec_bodies.h"
#include "wire/peer/peer_codec_frames.h"
#include "wire/peer/peer_wire.pb.h"
#include "wire/status_reason.h"

namespace ringkv {
namespace {

template <class Body>
void write_frame(const Body& body, FrameType type, uint64_t epoch, std::string& out) {
  FrameWriter frame(out, type, 0, epoch);
  append_message(body, out);
  frame.finish();
}

// What a node of a later release may say is a refusal nevertheless.
Status refusal_from(const Frame& frame) {
  peer_wire::Status body;
  Status parsed = parse_peer_body(frame, FrameType::kPeerRefused, body);
  if (!parsed.ok()) return parsed;
  const bool known = body.code() > 0 && body.code() <= static_cast<uint32_t>(StatusCode::kOutOfSpace);
  return with_details_from(body, {known ? static_cast<StatusCode>(body.code()) : StatusCode::kForbidden,
                                  body.message().substr(0, kStatusMessageBytesMax)});
}

template <class Body>
Features features_from(const Body& body, PeerIncoming& in) {
  Features features;
  if (!in.count(body.features_size(), kFeaturesMax, "features")) return features;
  for (const std::string& feature : body.features())
    features.insert(in.text(feature, kFeatureBytesMax, "feature"));
  return features;
}

template <class Body>
void fill_secret_proof(const SecretProof& proof, Body& body) {
  for (const std::string& signature : proof) body.add_secret_proof(signature);
}

template <class Body>
SecretProof secret_proof_from(const Body& body, PeerIncoming& in) {
  SecretProof proof;
  if (!in.count(body.secret_proof_size(), kSecretAuthoritiesMax, "signatures")) return proof;
  for (const std::string& signature : body.secret_proof())
    proof.push_back(in.text(signature, kSignatureBytesMax, "signature"));
  return proof;
}

}  // namespace

void PeerCodec::encode(const PeerHello& hello, std::string& out) {
  peer_wire::Hello body;
  body.set_protocol(hello.protocol);
  body.set_format(hello.format);
  body.set_cluster(hello.cluster.value);
  body.set_node(hello.node.value);
  body.set_disk(hello.disk.value);
  body.set_boot(hello.boot.value);
  body.set_generation(hello.generation);
  body.set_name(hello.name);
  body.set_peer_address(hello.peer_address);
  body.set_client_address(hello.client_address);
  body.set_to(hello.to.value);
  body.set_to_name(hello.to_name);
  body.set_channel(static_cast<uint32_t>(hello.channel));
  body.set_lineage(hello.lineage);
  for (const std::string& feature : hello.features) body.add_features(feature);
  for (const PastBoot& past : hello.past_boots) {
    body.add_past_boots(past.boot.value);
    body.add_past_counters(past.counter);
  }
  fill_secret_proof(hello.secret_proof, body);
  write_frame(body, FrameType::kPeerHello, hello.epoch, out);
}

Result<PeerHello> PeerCodec::decode_hello(const Frame& frame) {
  peer_wire::Hello body;
  const Status parsed = parse_peer_body(frame, FrameType::kPeerHello, body);
  if (!parsed.ok()) return parsed;
  PeerIncoming in(frame.values, {}, client_codec_);
  PeerHello hello;
  hello.protocol = body.protocol();
  hello.format = body.format();
  hello.cluster.value = body.cluster();
  hello.node.value = body.node();
  hello.disk.value = body.disk();
  hello.boot.value = body.boot();
  hello.generation = body.generation();
  hello.name = in.text(body.name(), kNameBytesMax, "name");
  hello.peer_address = in.text(body.peer_address(), kAddressBytesMax, "peer address");
  hello.client_address = in.text(body.client_address(), kAddressBytesMax, "client address");
  hello.to.value = body.to();
  hello.to_name = in.text(body.to_name(), kNameBytesMax, "name");
  hello.channel = in.choice(body.channel(), PeerChannel::kIdentify, "channel");
  hello.lineage = body.lineage();
  hello.epoch = frame.epoch;
  hello.features = features_from(body, in);
  hello.secret_proof = secret_proof_from(body, in);
  if (body.past_boots_size() != body.past_counters_size() ||
      static_cast<size_t>(body.past_boots_size()) > kPastBootsMax) {
    in.fail("list of earlier runs");
  } else {
    for (int i = 0; i < body.past_boots_size(); ++i)
      hello.past_boots.push_back({{body.past_boots(i)}, body.past_counters(i)});
  }
  if (!hello.node || !hello.boot) in.fail("identity");
  const Status read = in.result();
  if (!read.ok()) return read;
  return hello;
}

void PeerCodec::encode(const PeerWelcome& welcome, std::string& out) {
  peer_wire::Welcome body;
  body.set_cluster(welcome.cluster.value);
  body.set_node(welcome.node.value);
  body.set_disk(welcome.disk.value);
  body.set_boot(welcome.boot.value);
  body.set_generation(welcome.generation);
  body.set_name(welcome.name);
  body.set_generation_known(welcome.generation_known);
  body.set_wall(welcome.wall);
  body.set_founder(welcome.founder.value);
  body.set_retired_head(welcome.retired_head);
  for (const Boot boot : welcome.boots_known) body.add_boots_known(boot.value);
  for (const SyncedBatch& synced : welcome.synced_known) {
    body.add_synced_boots(synced.boot.value);
    body.add_synced_batches(synced.batch);
  }
  body.set_lineage(welcome.lineage);
  for (const std::string& feature : welcome.features) body.add_features(feature);
  fill_secret_proof(welcome.secret_proof, body);
  write_frame(body, FrameType::kPeerWelcome, welcome.epoch, out);
}

Result<PeerWelcome> PeerCodec::decode_welcome(const Frame& frame) {
  if (frame.type == FrameType::kPeerRefused) return refusal_from(frame);
  peer_wire::Welcome body;
  const Status parsed = parse_peer_body(frame, FrameType::kPeerWelcome, body);
  if (!parsed.ok()) return parsed;
  PeerIncoming in(frame.values, {}, client_codec_);
  PeerWelcome welcome;
  welcome.cluster.value = body.cluster();
  welcome.node.value = body.node();
  welcome.disk.value = body.disk();
  welcome.boot.value = body.boot();
  welcome.generation = body.generation();
  welcome.name = in.text(body.name(), kNameBytesMax, "name");
  welcome.lineage = body.lineage();
  welcome.epoch = frame.epoch;
  welcome.generation_known = body.generation_known();
  welcome.wall = body.wall();
  welcome.founder.value = body.founder();
  welcome.retired_head = body.retired_head();
  welcome.features = features_from(body, in);
  welcome.secret_proof = secret_proof_from(body, in);
  if (static_cast<size_t>(body.boots_known_size()) > kEarlierBootsMax) in.fail("earlier boots");
  for (const uint64_t boot : body.boots_known()) welcome.boots_known.push_back({boot});
  if (body.synced_boots_size() != body.synced_batches_size()) {
    in.fail("list of synced batches");
  } else if (in.count(body.synced_boots_size(), kPastBootsMax, "synced batches")) {
    for (int i = 0; i < body.synced_boots_size(); ++i)
      welcome.synced_known.push_back({{body.synced_boots(i)}, body.synced_batches(i)});
  }
  const Status read = in.result();
  if (!read.ok()) return read;
  return welcome;
}

void PeerCodec::encode_refusal(const Status& why, std::string& out) {
  peer_wire::Status body;
  fill_status(why, body);
  write_frame(body, FrameType::kPeerRefused, 0, out);
}

void PeerCodec::encode(const JoinRequest& request, std::string& out) {
  peer_wire::JoinRequest body;
  body.set_protocol(request.protocol);
  body.set_format(request.format);
  body.set_node(request.node.value);
  body.set_disk(request.disk.value);
  body.set_boot(request.boot.value);
  body.set_name(request.name);
  body.set_rack(request.rack);
  body.set_site(request.site);
  body.set_host(request.host);
  body.set_weight(request.weight);
  body.set_peer_address(request.peer_address);
  body.set_client_address(request.client_address);
  if (request.replicas) body.set_replicas(*request.replicas);
  if (request.partitions) body.set_partitions(*request.partitions);
  if (request.placer) body.set_placer(static_cast<uint32_t>(*request.placer));
  body.set_plan_only(request.plan_only);
  body.set_keep_labels(request.keep_labels);
  body.set_token_id(request.token.id);
  body.set_token_secret(request.token.secret);
  for (const std::string& feature : request.features) body.add_features(feature);
  fill_secret_proof(request.secret_proof, body);
  write_frame(body, FrameType::kJoinRequest, 0, out);
}

Result<JoinRequest> PeerCodec::decode_join(const Frame& frame) {
  peer_wire::JoinRequest body;
  const Status parsed = parse_peer_body(frame, FrameType::kJoinRequest, body);
  if (!parsed.ok()) return parsed;
  PeerIncoming in(frame.values, {}, client_codec_);
  JoinRequest request;
  request.protocol = body.protocol();
  request.format = body.format();
  request.node.value = body.node();
  request.disk.value = body.disk();
  request.boot.value = body.boot();
  request.name = in.text(body.name(), kNameBytesMax, "name");
  request.rack = in.text(body.rack(), kNameBytesMax, "rack");
  request.site = in.text(body.site(), kNameBytesMax, "site");
  request.host = in.text(body.host(), kNameBytesMax, "host");
  request.weight = body.weight();
  request.peer_address = in.text(body.peer_address(), kAddressBytesMax, "peer address");
  request.client_address = in.text(body.client_address(), kAddressBytesMax, "client address");
  if (body.has_replicas()) request.replicas = body.replicas();
  if (body.has_partitions()) request.partitions = body.partitions();
  if (body.has_placer()) request.placer = in.choice(body.placer(), PlacerKind::kHashed, "placer");
  request.plan_only = body.plan_only();
  request.keep_labels = body.keep_labels();
  request.token = {body.token_id(), in.text(body.token_secret(), kTokenSecretBytes, "join token")};
  request.features = features_from(body, in);
  request.secret_proof = secret_proof_from(body, in);
  if (!request.node || !request.boot) in.fail("identity");
  if (!(request.weight > 0 && request.weight <= 100)) in.fail("weight");
  const Status read = in.result();
  if (!read.ok()) return read;
  return request;
}

void PeerCodec::encode(const JoinAnswer& answer, std::string& out) {
  peer_wire::JoinAnswer body;
  if (!answer.status.ok()) fill_status(answer.status, *body.mutable_status());
  for (const PeerState& peer : answer.peers) fill(peer, *body.add_peers());
  body.set_not_yet(answer.not_yet);
  body.set_ca_keys(answer.ca_keys);
  fill_secret_proof(answer.secret_proof, body);
  PeerFrameWriter frame(out, FrameType::kJoinAnswer, 0, 0);
  append_message(body, out);
  frame.begin_values();
  out.append(answer.description);
  const Status written = frame.finish();
  if (!written.ok()) encode(JoinAnswer{written, {}, {}}, out);
}

Result<JoinAnswer> PeerCodec::decode_join_answer(const Frame& frame, std::string earlier_values) {
  if (frame.type == FrameType::kPeerRefused) return refusal_from(frame);
  peer_wire::JoinAnswer body;
  const Status parsed = parse_peer_body(frame, FrameType::kJoinAnswer, body);
  if (!parsed.ok()) return parsed;
  PeerIncoming in(frame.values, std::move(earlier_values), client_codec_);
  JoinAnswer answer;
  if (body.has_status()) answer.status = in.status(body.status());
  if (in.count(body.peers_size(), kMembersMax, "peers")) {
    answer.peers.reserve(static_cast<size_t>(body.peers_size()));
    for (const peer_wire::PeerState& peer : body.peers()) answer.peers.push_back(from_body(peer, in));
  }
  answer.not_yet = body.not_yet();
  answer.ca_keys = body.ca_keys();
  answer.secret_proof = secret_proof_from(body, in);
  answer.description = in.take_all_values();
  const Status read = in.result();
  if (!read.ok()) return read;
  return answer;
}

}  // namespace ringkv
