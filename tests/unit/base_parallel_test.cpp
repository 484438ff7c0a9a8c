#include <latch>
#include <stdexcept>
#include <vector>

#include "compiler/support/base/parallel.h"
#include "tests/unit/catch.h"

namespace herdc {
namespace {

TEST_CASE("parallel loops visit each index exactly once") {
  for (const std::size_t count : {0, 1, 256, 257, 5000}) {
    std::vector<int> visits(count);
    parallel_for(count, [&](std::size_t i) { ++visits[i]; });
    parallel_for_batches(count, [&](std::size_t begin, std::size_t end) {
      for (auto i = begin; i < end; ++i) ++visits[i];
    });
    CHECK(visits == std::vector<int>(count, 2));
  }
}

TEST_CASE("the body of a parallel loop may start another loop") {
  constexpr std::size_t rows = 40, columns = 50;
  std::vector<int> visits(rows * columns);
  parallel_for(rows, [&](std::size_t row) {
    parallel_for(columns, [&](std::size_t column) { ++visits[row * columns + column]; });
  });
  CHECK(visits == std::vector<int>(rows * columns, 1));
}

TEST_CASE("exceptions propagate to the caller") {
  for (const std::size_t failing : {0, 1, 999}) {
    const auto body = [&](std::size_t i) {
      if (i == failing) throw std::runtime_error("failed");
    };
    CHECK_THROWS_AS(parallel_for(1000, body), std::runtime_error);
  }
  CHECK_THROWS_AS(run_on_new_thread(1u << 20, [] { throw std::runtime_error("failed"); }),
                  std::runtime_error);
}

TEST_CASE("concurrent work runs at the same time, with a stack like that of its caller") {
  std::latch both(2);
  std::size_t other_stack = 0;
  REQUIRE(run_on_new_thread(16u << 20, [&] {
    run_concurrently([&] { both.arrive_and_wait(); },
                     [&] {
                       both.arrive_and_wait();
                       other_stack = stack_left();
                     });
  }));
  CHECK(other_stack > 8u << 20);
}

TEST_CASE("concurrent work runs sequentially on a thread whose stack is unknown") {
  std::vector<int> order;
  run_concurrently([&] { order.push_back(1); }, [&] { order.push_back(2); });
  CHECK(order == std::vector{1, 2});
}

TEST_CASE("work does not run if its thread cannot be created") {
  bool ran = false;
  CHECK_FALSE(run_on_new_thread(std::size_t{1} << 60, [&] { ran = true; }));
  CHECK_FALSE(ran);
}

}  // namespace
}  // namespace herdc
