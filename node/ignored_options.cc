#include "node/ignored_options.h"

#include <optional>
#include <string>

#include "base/ring/sites.h"
#include "base/text.h"
#include "node/db_options.h"
#include "node/security_options.h"

namespace ringkv {
namespace {

constexpr std::string_view kOptionsModule = "options";  // The Python module looks for this name.

struct FoundedLayout {
  std::optional<uint32_t> replicas;  // of the node's site
  std::string site;                  // empty if there is only one
  uint32_t partitions = 0;
  bool is_hashed = false;
};

void warn_of_ignored_layout(const Options& options, const FoundedLayout& layout, Log& log) {
  if (options.replicas && layout.replicas && options.replicas != layout.replicas) {
    log.warning(kOptionsModule,
                cat("--replicas is ", *options.replicas, ", but it is ignored: the cluster keeps ",
                    *layout.replicas, layout.replicas == 1U ? " copy" : " copies",
                    " of each key. To change that, run `kvctl plan replicas ", *options.replicas,
                    layout.site.empty() ? "" : " --site " + layout.site, "` and `kvctl plan commit`"));
  }
  constexpr std::string_view kFixed =
      " That never changes. For a new cluster with this setting, use `kvctl backup create` and `kvctl "
      "restore`";
  if (options.partitions && options.partitions != layout.partitions) {
    log.warning(kOptionsModule, cat("--partitions is ", *options.partitions,
                                    ", but it is ignored: the cluster has ", layout.partitions, ".", kFixed));
  }
  if (options.placer && (options.placer == Placer::kHashed) != layout.is_hashed)
    log.warning(kOptionsModule, cat("--placer is ignored, because the cluster has the other one.", kFixed));
}

}  // namespace

void warn_of_ignored_options(const Options& options, const RingDescription& ring, NodeId self, Log& log) {
  FoundedLayout layout{.partitions = ring.partitions(), .is_hashed = ring.placer == PlacerKind::kHashed};
  if (const Member* member = ring.find_member(self)) {
    if (const SiteLabel site = site_named(ring, member->site); site.number != kNoSite)
      layout.replicas = site.replicas;
    if (!ring.other_sites.empty()) layout.site = member->site;
  }
  warn_of_ignored_layout(options, layout, log);
  const bool requires_tls = ring.security.mode == TlsMode::kRequired;
  if (options.insecure_network && requires_tls) {
    log.warning(kOptionsModule,
                "--insecure-network has no effect, because this cluster requires TLS and tokens; remove it");
  }
  if (!asks_for_tls(options) || requires_tls) return;
  log.warning(kOptionsModule,
              cat("--tls has given this node a key, but the cluster doesn't require TLS yet. ",
                  "To change that, run ", ring.security.is_on() ? "" : "`kvctl tls enable` and ",
                  "`kvctl tls require`"));
}

void warn_of_ignored_options(const Options& options, Admin admin) {
  if (!options.log || !(options.replicas || options.partitions || options.placer)) return;
  const Result<RingInfo> ring = admin.ring();
  if (!ring.ok()) return;
  CallbackLog log(options);
  warn_of_ignored_layout(options,
                         {.replicas = ring->sites.size() > 1 ? std::nullopt : std::optional(ring->replicas),
                          .partitions = ring->partitions,
                          .is_hashed = ring->placer == "hashed"},
                         log);
}

}  // namespace ringkv
