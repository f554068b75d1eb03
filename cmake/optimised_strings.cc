// Gives a quick build an optimised copy of each member function of std::string. Otherwise the copies from its
// unoptimised units would replace those of the standard library, also for RocksDB.
#include <string>

template class std::basic_string<char>;
