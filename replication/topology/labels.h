// What a start was told about its own node, against what the ring says of it. The ring's holds: a label
// decides where copies lie, so that it changes by a plan and never by a flag.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ring/peer_state.h"
#include "base/ring/ring_description.h"

namespace ringkv {

// Nothing: not told, and then the ring's is right.
struct LabelsGiven {
  std::optional<std::string> rack;
  std::optional<double> weight;
  std::optional<std::string> site = {};
  std::optional<std::string> host = {};
  bool keep = false;  // Only a different site is an error (Options::keep_labels).
};

// INVALID_ARGUMENT names both labels and what to do. While a change is under way both what holds and what it
// leads to are right; who is no member is judged elsewhere.
Status check_labels(const LabelsGiven& given, const RingDescription& ring, NodeId self);

// Returns the labels that check_labels lets pass only because of `keep`.
UnusedLabels unused_labels(const LabelsGiven& given, const RingDescription& ring, NodeId self);
// Returns a line for each of these labels that this ring doesn't have. It names the plan that would adopt it.
std::vector<std::string> label_warnings(const UnusedLabels& unused, const RingDescription& ring, NodeId node);

// In these three, an empty site or host is one that was not given.
Status check_site_and_host(const std::string& site, const std::string& host);
// A host with the member's own name is stored as none.
void set_site_and_host(Member& member, const std::string& site, const std::string& host);
// INVALID_ARGUMENT if an empty directory with these labels can't take the member's place.
Status check_same_site_and_host(const Member& member, const std::string& site, const std::string& host);

}  // namespace ringkv
