// The processes that this process has started, directly or not.
#pragma once

#include <sys/types.h>

#include <initializer_list>

namespace ringkv::tools {

// Makes this process the parent of each descendant whose own parent ends. No process can then leave the tree,
// not even with a session of its own.
void adopt_orphans();

// Sends the signals to all descendants that /proc shows, and to `child` in any case, unless it is 0.
void signal_descendants(pid_t child, std::initializer_list<int> signals);

}  // namespace ringkv::tools
