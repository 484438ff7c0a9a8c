#include <catch2/catch.hpp>
#include <future>
#include <stdexcept>
#include <thread>

#include "compiler/base/beside.h"

namespace herdc {
namespace {

std::thread::id thread_with(std::size_t stack) {
  std::thread::id id;
  REQUIRE(Beside([&] { id = std::this_thread::get_id(); }, stack).wait());
  return id;
}

TEST_CASE("a thread stays for the next work") {
  static thread_local int times = 0;  // an id may be given again
  int first = 0, second = 0;
  REQUIRE(Beside([&] { first = ++times; }).wait());
  REQUIRE(Beside([&] { second = ++times; }).wait());
  CHECK(second == first + 1);
  CHECK(times == 0);
}

TEST_CASE("a thread with too small a stack is passed over") {
  const auto small = thread_with(Beside::usual_stack);
  CHECK(thread_with(4 * Beside::usual_stack) != small);
}

TEST_CASE("work does not wait for a thread that is busy") {
  std::promise<void> started;
  bool met = false;
  Beside first(
      [&] { met = started.get_future().wait_for(std::chrono::seconds(20)) == std::future_status::ready; });
  CHECK(Beside([&] { started.set_value(); }).wait());
  CHECK(first.wait());
  CHECK(met);
}

TEST_CASE("what nobody waited for is not thrown at the next one") {
  Beside([] { throw std::runtime_error("dropped"); });
  CHECK(Beside([] {}).wait());
}

TEST_CASE("without a thread nothing runs") {
  bool ran = false;
  CHECK_FALSE(Beside([&] { ran = true; }, std::size_t{1} << 60).wait());
  CHECK_FALSE(ran);
}

}  // namespace
}  // namespace herdc
