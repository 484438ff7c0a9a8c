#include <catch2/catch.hpp>
#include <future>
#include <numeric>
#include <stdexcept>

#include "compiler/base/both.h"
#include "compiler/base/in_pieces.h"

TEST_CASE("both run at the same time") {
  std::promise<void> started;
  bool met = false;
  herdc::both(
      [&] { met = started.get_future().wait_for(std::chrono::seconds(20)) == std::future_status::ready; },
      [&] { started.set_value(); });
  CHECK(met);
}

TEST_CASE("what one of both throws is thrown, when the other is done") {
  bool done = false;
  CHECK_THROWS_AS(herdc::both([] { throw std::runtime_error("here"); }, [&] { done = true; }),
                  std::runtime_error);
  CHECK(done);
  done = false;
  CHECK_THROWS_AS(herdc::both([&] { done = true; }, [] { throw std::runtime_error("beside"); }),
                  std::runtime_error);
  CHECK(done);
}

TEST_CASE("pieces are the whole, in its order") {
  std::vector<int> all(GENERATE(0, 1, 128, 129, 512, 100'000)), again;
  std::iota(all.begin(), all.end(), 0);
  for (const auto& piece :
       herdc::in_pieces(all, [](auto begin, auto end) { return std::vector(begin, end); }))
    again.insert(again.end(), piece.begin(), piece.end());
  CHECK(again == all);
}

TEST_CASE("no turn is taken after the end") {
  herdc::Turns turns(10);
  std::size_t last = 0;
  turns.take([&](std::size_t turn) {
    if ((last = turn) == 3) turns.end();
  });
  CHECK(last == 3);
}
