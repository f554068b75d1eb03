ringkv_room(replication ARROWS storage base)
target_precompile_headers(ringkv_replication PRIVATE <replication/protocol/messages.h>)
