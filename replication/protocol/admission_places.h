// Lets a core take places in the node's admission window for the requests that it makes itself
// (docs/internals/overload.md). None of these calls starts a request.
#pragma once

#include <cstddef>

#include "base/requests/requester.h"
#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

inline constexpr size_t kBytesOfOnePlace = size_t{16} << 10;
// A scan's page has taken so many places when it starts.
inline constexpr size_t kPlacesOfPage = 16;

class AdmissionPlaces {
 public:
  virtual ~AdmissionPlaces() = default;

  // No place is free while a client's request waits.
  virtual size_t free_places(Time now) = 0;
  virtual void take_places(size_t places) = 0;
  virtual void return_places(size_t places) = 0;
  // The requests in so many places have succeeded, which lets the window grow.
  virtual void count_success(size_t places, Time taken_at, Time now) = 0;

  // A core asks this before it goes on with a client's write that has waited there, and has not begun. If the
  // answer is an error, the client has given up, and the core must refuse the write with that error.
  virtual Status check_still_wanted(const RequestTicket& ticket, Time now) = 0;
};

}  // namespace ringkv
