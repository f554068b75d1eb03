// The messages of watches.
#include "wire/peer/peer_codec_bodies.h"
#include "wire/peer/peer_wire.pb.h"

namespace ringkv {

void fill(const Subscribe& message, peer_wire::Subscribe& body) {
  body.set_token(message.topic.token);
  body.set_key(message.topic.key);
  body.set_ends(message.ends);
}

Subscribe from_body(const peer_wire::Subscribe& body, PeerIncoming& /*in*/) {
  return {.topic = {body.token(), body.key()}, .ends = body.ends()};
}

void fill(const SubscribeAck& message, peer_wire::SubscribeAck& body) {
  body.set_token(message.topic.token);
  body.set_key(message.topic.key);
  body.set_is_full(message.is_full);
}

SubscribeAck from_body(const peer_wire::SubscribeAck& body, PeerIncoming& /*in*/) {
  return {.topic = {body.token(), body.key()}, .is_full = body.is_full()};
}

void fill(const Changed& message, peer_wire::Changed& body) {
  for (const WatchTopic& topic : message.topics) {
    body.add_tokens(topic.token);
    body.add_keys(topic.key);
  }
  for (const std::string& key : message.group_keys) body.add_group_keys(key);
  body.set_names_all_keys(message.names_all_keys);
}

Changed from_body(const peer_wire::Changed& body, PeerIncoming& in) {
  Changed changed;
  if (body.keys_size() != body.tokens_size()) {
    in.fail("list of topics");
  } else if (in.count(body.tokens_size(), Changed::kTopicsMax, "topics")) {
    for (int i = 0; i < body.tokens_size(); ++i) changed.topics.push_back({body.tokens(i), body.keys(i)});
  }
  if (in.count(body.group_keys_size(), Changed::kGroupKeysMax, "keys"))
    changed.group_keys.assign(body.group_keys().begin(), body.group_keys().end());
  changed.names_all_keys = body.names_all_keys();
  return changed;
}

}  // namespace ringkv
