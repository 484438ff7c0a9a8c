// The rule about schedules in the times that daylight saving time skips or repeats.

#include <fmt/format.h>

#include <ranges>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/jobs.h"
#include "compiler/support/base/cron.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

/// For the zones whose changes follow Ramadan.
constexpr int any_month = 0;

/// The local times that one change of the clocks skips or repeats.
struct ClockChange {
  /// As in `CronSchedule`. The day is the first such weekday on or after `first_day`.
  int month, first_day, weekday;
  int hour, minute = 0;  ///< the first time
  int minutes = 60;      ///< the length

  /// Each returns a time in minutes since midnight.
  int first_time() const { return hour * 60 + minute; }
  int last_time() const { return first_time() + minutes - 1; }
};

struct DaylightSaving {
  ClockChange skipped, repeated;
  std::string_view zones;  ///< each followed by a space
};

/// The machine's own database is not used, because diagnostics must be the same everywhere.
/// Source: the transitions of 2027 in the IANA time zone database 2025b.
constexpr DaylightSaving daylight_saving_rules[] = {
    {{any_month, 0, 7, 2}, {any_month, 0, 7, 2}, "Africa/Casablanca Africa/El_Aaiun "},
    {{3, 8, 7, 0}, {11, 1, 7, 0}, "America/Havana Cuba "},
    {{3, 8, 7, 2},
     {11, 1, 7, 1},
     "America/Adak America/Anchorage America/Atka America/Boise America/Cambridge_Bay America/Chicago "
     "America/Ciudad_Juarez America/Denver America/Detroit America/Edmonton America/Ensenada "
     "America/Fort_Wayne America/Glace_Bay America/Goose_Bay America/Grand_Turk America/Halifax "
     "America/Indiana/Indianapolis America/Indiana/Knox America/Indiana/Marengo "
     "America/Indiana/Petersburg America/Indiana/Tell_City America/Indiana/Vevay "
     "America/Indiana/Vincennes America/Indiana/Winamac America/Indianapolis America/Inuvik "
     "America/Iqaluit America/Juneau America/Kentucky/Louisville America/Kentucky/Monticello "
     "America/Knox_IN America/Los_Angeles America/Louisville America/Matamoros America/Menominee "
     "America/Metlakatla America/Miquelon America/Moncton America/Montreal America/Nassau "
     "America/New_York America/Nipigon America/Nome America/North_Dakota/Beulah "
     "America/North_Dakota/Center America/North_Dakota/New_Salem America/Ojinaga America/Pangnirtung "
     "America/Port-au-Prince America/Rainy_River America/Rankin_Inlet America/Resolute "
     "America/Santa_Isabel America/Shiprock America/Sitka America/St_Johns America/Thule "
     "America/Thunder_Bay America/Tijuana America/Toronto America/Vancouver America/Winnipeg "
     "America/Yakutat America/Yellowknife Atlantic/Bermuda CST6CDT Canada/Atlantic Canada/Central "
     "Canada/Eastern Canada/Mountain Canada/Newfoundland Canada/Pacific EST5EDT MST7MDT Mexico/BajaNorte "
     "Navajo PST8PDT US/Alaska US/Aleutian US/Central US/East-Indiana US/Eastern US/Indiana-Starke "
     "US/Michigan US/Mountain US/Pacific "},
    {{3, 23, 5, 2}, {10, 25, 7, 1}, "Asia/Jerusalem Asia/Tel_Aviv Israel "},
    {{3, 24, 6, 2}, {10, 24, 6, 1}, "Asia/Gaza Asia/Hebron "},
    {{3, 24, 6, 23}, {10, 24, 6, 23}, "America/Godthab America/Nuuk America/Scoresbysund "},
    {{3, 25, 7, 0}, {10, 24, 6, 23}, "Asia/Beirut "},
    {{3, 25, 7, 0}, {10, 25, 7, 0}, "Atlantic/Azores "},
    {{3, 25, 7, 1},
     {10, 25, 7, 1},
     "Atlantic/Canary Atlantic/Faeroe Atlantic/Faroe Atlantic/Madeira Eire Europe/Belfast Europe/Dublin "
     "Europe/Guernsey Europe/Isle_of_Man Europe/Jersey Europe/Lisbon Europe/London GB GB-Eire Portugal "
     "WET "},
    {{3, 25, 7, 1, 0, 120}, {10, 25, 7, 1, 0, 120}, "Antarctica/Troll "},
    {{3, 25, 7, 2},
     {10, 25, 7, 2},
     "Africa/Ceuta Arctic/Longyearbyen Atlantic/Jan_Mayen CET Europe/Amsterdam Europe/Andorra "
     "Europe/Belgrade Europe/Berlin Europe/Bratislava Europe/Brussels Europe/Budapest Europe/Busingen "
     "Europe/Chisinau Europe/Copenhagen Europe/Gibraltar Europe/Ljubljana Europe/Luxembourg "
     "Europe/Madrid Europe/Malta Europe/Monaco Europe/Oslo Europe/Paris Europe/Podgorica Europe/Prague "
     "Europe/Rome Europe/San_Marino Europe/Sarajevo Europe/Skopje Europe/Stockholm Europe/Tirane "
     "Europe/Tiraspol Europe/Vaduz Europe/Vatican Europe/Vienna Europe/Warsaw Europe/Zagreb "
     "Europe/Zurich MET Poland "},
    {{3, 25, 7, 3},
     {10, 25, 7, 3},
     "Asia/Famagusta Asia/Nicosia EET Europe/Athens Europe/Bucharest Europe/Helsinki Europe/Kiev "
     "Europe/Kyiv Europe/Mariehamn Europe/Nicosia Europe/Riga Europe/Sofia Europe/Tallinn "
     "Europe/Uzhgorod Europe/Vilnius Europe/Zaporozhye "},
    {{4, 24, 5, 0}, {10, 25, 4, 23}, "Africa/Cairo Egypt "},
    {{9, 1, 6, 22}, {4, 1, 6, 21}, "Chile/EasterIsland Pacific/Easter "},
    {{9, 2, 7, 0}, {4, 1, 6, 23}, "America/Santiago Chile/Continental "},
    {{9, 24, 7, 2}, {4, 1, 7, 2}, "Antarctica/McMurdo Antarctica/South_Pole NZ Pacific/Auckland "},
    {{9, 24, 7, 2, 45}, {4, 1, 7, 2, 45}, "NZ-CHAT Pacific/Chatham "},
    {{10, 1, 7, 2},
     {4, 1, 7, 2},
     "Antarctica/Macquarie Australia/ACT Australia/Adelaide Australia/Broken_Hill Australia/Canberra "
     "Australia/Currie Australia/Hobart Australia/Melbourne Australia/NSW Australia/South "
     "Australia/Sydney Australia/Tasmania Australia/Victoria Australia/Yancowinna Pacific/Norfolk "},
    {{10, 1, 7, 2, 0, 30}, {4, 1, 7, 1, 30, 30}, "Australia/LHI Australia/Lord_Howe "},
};

/// Returns whether the schedule selects the day of the change in some year.
bool selects_day(const CronSchedule& schedule, const ClockChange& change) {
  const bool on_weekday = schedule.weekdays.contains(change.weekday);
  if (change.month == any_month) return on_weekday || schedule.either_day;
  const auto day = schedule.days.lower_bound(change.first_day);
  const bool on_day = day != schedule.days.end() && *day < change.first_day + 7;
  return schedule.months.contains(change.month) &&
         (schedule.either_day ? on_day || on_weekday : on_day && on_weekday);
}

bool can_be_due(const CronSchedule& schedule, const ClockChange& change) {
  const auto is_selected = [&](int time) {
    return schedule.hours.contains(time / 60) && schedule.minutes.contains(time % 60);
  };
  return selects_day(schedule, change) &&
         std::ranges::any_of(std::views::iota(change.first_time(), change.last_time() + 1), is_selected);
}

/// Returns "02:00 to 02:59".
std::string describe_times(const ClockChange& change) {
  return fmt::format("{:02}:{:02} to {:02}:{:02}", change.hour, change.minute, change.last_time() / 60,
                     change.last_time() % 60);
}

void check_schedule(model::JobView job, DiagnosticSink& sink) {
  if (!job.time_zone() || model::mode_of(job) != model::JobMode::scheduled) return;
  const auto schedule = *parse_cron(*job.schedule());
  if (schedule.hours.size() == 24) return;  // the time between its runs stays the same
  const auto* rule = std::ranges::find_if(daylight_saving_rules, [&](const auto& candidate) {
    return contains(split(candidate.zones, " "), *job.time_zone());
  });
  if (rule == std::end(daylight_saving_rules)) return;

  std::vector<std::string> effects, reasons;
  if (can_be_due(schedule, rule->skipped)) {
    effects.emplace_back("be skipped");
    reasons.push_back("one day has no " + describe_times(rule->skipped));
  }
  if (can_be_due(schedule, rule->repeated)) {
    effects.emplace_back("run twice");
    reasons.push_back(fmt::format("one day has {} twice", describe_times(rule->repeated)));
  }
  if (effects.empty()) return;
  sink.report(catalog::schedule_in_clock_change, job.schedule().span(), job->path, join(effects, " or "),
              *job.time_zone())
      .with_label(join(reasons, ", and "))
      .with_hint("choose another hour, or remove `time_zone` to use UTC");
}

}  // namespace

void check_daylight_saving(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    if (const auto job = model::job_of(model, service)) check_schedule(job, sink);
  }
  for (const auto job : all<model::JobView>(model)) check_schedule(job, sink);
}

}  // namespace herdc::checks
