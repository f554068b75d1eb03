ringkv_room(node ARROWS client wire runtime gossip replication storage base)
target_precompile_headers(ringkv_node PRIVATE <replication/protocol/messages.h>)
