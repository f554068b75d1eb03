// The changes of one key that a replica takes. It applies those of a key one after another.
#pragma once

#include <cstdint>
#include <utility>
#include <variant>

#include "replication/protocol/messages.h"
#include "replication/replica/key_step.h"
#include "storage/record/record_codec.h"

namespace ringkv {

struct ReplicaMerge {
  ReplicaMerge(NodeId sender, ReplicaPut&& copy) : from(sender), put(std::move(copy)) {}

  NodeId from;
  ReplicaPut put;
  RecordOutline arriving;
  bool as_it_came = true;    // its context is the one in its bytes
  bool onto_bare = false;    // of the key nothing is held here but a context
  bool under_floor = false;  // some of it is known here by the floor alone
  uint64_t run = 0;          // the ticket of its run, if it is part of one
};

using ReplicaChange = std::variant<StampPut, ReplicaMerge, EraseRecord, KeyStep>;

inline const Place& place_of_change(const ReplicaChange& change) {
  if (const auto* put = std::get_if<StampPut>(&change)) return put->place;
  if (const auto* merge = std::get_if<ReplicaMerge>(&change)) return merge->put.place;
  if (const auto* step = std::get_if<KeyStep>(&change)) return step->place;
  return std::get<EraseRecord>(change).place;
}

}  // namespace ringkv
