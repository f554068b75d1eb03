// The ports that a node can listen on. A new protocol adds a line here and registers its handler in Ports.
//
// The shares of descriptors must leave room for the store, the log and the connections that the node dials.
#pragma once

#include "base/environment/transport.h"

namespace ringkv {

// No port has this id. Calls from inside the process use it.
inline constexpr ListenerId kNoListener{0};

inline constexpr Listener kClientListener{
    .id = ListenerId{1}, .name = "client", .descriptors_percent = 50, .stalls = Stalls::kTolerated};
inline constexpr Listener kHttpListener{.id = ListenerId{3},
                                        .name = "http",
                                        .descriptors_percent = kClientListener.descriptors_percent,
                                        .stalls = Stalls::kTolerated,
                                        .counts_with = kClientListener.id,
                                        .extra_connections = 16};  // for probes
inline constexpr Listener kRespListener{
    .id = ListenerId{4},
    .name = "resp",
    .descriptors_percent = kClientListener.descriptors_percent,
    .stalls = Stalls::kTolerated,
    .counts_with = kClientListener.id,
    .reads_ahead = true};  // Clients send whole pipelines before they read.
inline constexpr Listener kPeerListener{.id = ListenerId{2}, .name = "peer", .descriptors_percent = 25};

}  // namespace ringkv
