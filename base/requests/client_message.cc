#include "base/requests/client_message.h"

namespace ringkv {

template struct OneOf<ClientRequestKinds>;
template struct OneOf<ClientReplyKinds>;

}  // namespace ringkv
