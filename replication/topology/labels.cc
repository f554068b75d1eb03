#include "replication/topology/labels.h"

#include <functional>

#include "base/text.h"
#include "replication/topology/member_tables.h"

namespace ringkv {
namespace {

std::string text_of(const std::string& rack) { return rack; }
std::string text_of(double weight) { return cat(weight); }

// `label` is a field or a getter of Member.
template <class Label, class Getter>
bool differs(const Label& given, Getter label, const RingDescription& ring, const Member& self) {
  if (given == std::invoke(label, self)) return false;
  const Member* after = ring.change ? find_in(ring.change->members, self.name) : nullptr;
  return after == nullptr || std::invoke(label, *after) != given;
}

template <class Label, class Getter>
Status check_label(std::string_view flag, const std::optional<Label>& given, Getter label,
                   const RingDescription& ring, const Member& self) {
  if (!given || !differs(*given, label, ring, self)) return {};
  const std::string wanted = text_of(*given);
  const std::string holds = text_of(std::invoke(label, self));
  return invalid_argument(cat(self.name, " has ", flag, " ", holds, " in the ring (epoch ", ring.epoch,
                              "), and was started with --", flag, " ", wanted, ": start it with --", flag,
                              " ", holds, " or without the flag. To change it: `kvctl plan ", flag, " ",
                              self.name, " ", wanted, "`, then `kvctl plan commit`; after that, use --", flag,
                              " ", wanted));
}

Status check_own_site(const std::optional<std::string>& given, const RingDescription& ring,
                      const Member& self) {
  if (!given || *given == self.site) return {};
  return invalid_argument(cat(
      self.name, " is in site ", self.site, " in the ring (epoch ", ring.epoch,
      "), and was started with --site ", escaped(*given), ". If the site was renamed, start it with --site ",
      self.site, " or without the flag. To move to another site, the node must leave (`kvctl plan leave ",
      self.name, "`), and then join with an empty data directory"));
}

}  // namespace

Status check_labels(const LabelsGiven& given, const RingDescription& ring, NodeId self) {
  const Member* member = ring.find_member(self);
  if (member == nullptr) return {};
  if (Status status = check_own_site(given.site, ring, *member); !status.ok()) return status;
  if (given.keep) return {};
  if (Status status = check_label("host", given.host, &Member::host_name, ring, *member); !status.ok())
    return status;
  if (Status status = check_label("rack", given.rack, &Member::rack, ring, *member); !status.ok())
    return status;
  return check_label("weight", given.weight, &Member::weight, ring, *member);
}

UnusedLabels unused_labels(const LabelsGiven& given, const RingDescription& ring, NodeId self) {
  const Member* member = given.keep ? ring.find_member(self) : nullptr;
  if (member == nullptr) return {};
  UnusedLabels unused;
  if (given.rack && differs(*given.rack, &Member::rack, ring, *member)) unused.rack = *given.rack;
  if (given.host && differs(*given.host, &Member::host_name, ring, *member)) unused.host = *given.host;
  if (given.weight && differs(*given.weight, &Member::weight, ring, *member)) unused.weight = *given.weight;
  return unused;
}

std::vector<std::string> label_warnings(const UnusedLabels& unused, const RingDescription& ring,
                                        NodeId node) {
  const Member* member = unused == UnusedLabels() ? nullptr : ring.find_member(node);
  if (member == nullptr) return {};
  std::vector<std::string> lines;
  const auto warn = [&](std::string_view flag, const auto& given, auto label) {
    if (!differs(given, label, ring, *member)) return;
    lines.push_back(cat(member->name, " was started with --", flag, " ", text_of(given), " but keeps ", flag,
                        " ", text_of(std::invoke(label, *member)),
                        " from the ring; to adopt the new label, run `kvctl plan ", flag, " ", member->name,
                        " ", text_of(given), "` and `kvctl plan commit`"));
  };
  if (!unused.rack.empty()) warn("rack", unused.rack, &Member::rack);
  if (!unused.host.empty()) warn("host", unused.host, &Member::host_name);
  if (unused.weight > 0) warn("weight", unused.weight, &Member::weight);
  return lines;
}

Status check_site_and_host(const std::string& site, const std::string& host) {
  if (Status status = site.empty() ? Status() : check_name("site", site); !status.ok()) return status;
  return host.empty() ? Status() : check_name("host", host);
}

void set_site_and_host(Member& member, const std::string& site, const std::string& host) {
  if (!site.empty()) member.site = site;
  member.host = host == member.name ? "" : host;
}

Status check_same_site_and_host(const Member& member, const std::string& site, const std::string& host) {
  const bool has_other_site = !site.empty() && site != member.site;
  if (!has_other_site && (host.empty() || host == member.host_name())) return {};
  return invalid_argument(cat(
      "member ", member.name, " is in site ", member.site, " on host ", member.host_name(),
      ", but the joining node has the same name with ", has_other_site ? "--site " + site : "--host " + host,
      ". To replace that member, use its --site and --host, or leave both out. To add a "
      "node, choose another name with --name"));
}

}  // namespace ringkv
