#include "node/peer_message.h"

namespace ringkv {

template struct OneOf<PeerMessageKinds>;

}  // namespace ringkv
