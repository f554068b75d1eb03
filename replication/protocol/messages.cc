#include "replication/protocol/messages.h"

namespace ringkv {

template struct OneOf<MessageKinds>;

}  // namespace ringkv
