#include "compiler/support/platform/random.h"

#include <sys/random.h>
#include <unistd.h>

#include "compiler/support/base/assert.h"

namespace herdc::platform {

std::string random_hex(std::size_t digits) {
  std::string text(digits, '\0');
  const int status = ::getentropy(text.data(), text.size());
  HERDC_ASSERT(status == 0, "getentropy must provide up to 256 bytes, as it does since Linux 3.17");
  for (char& c : text) c = "0123456789abcdef"[c & 0xf];
  return text;
}

}  // namespace herdc::platform
