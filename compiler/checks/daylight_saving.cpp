// The rule about schedules in the hour that daylight saving time skips.

#include <fmt/format.h>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/jobs.h"
#include "compiler/support/base/cron.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

/// The local hour that does not exist on the day when daylight saving time starts.
struct SkippedHour {
  /// As in `CronSchedule`. The day is the first such weekday on or after `first_day`.
  int month, first_day, weekday, hour;
  std::string_view zones;  ///< each followed by a space
};

/// The machine's own database is not used, because diagnostics must be the same everywhere.
/// Source: the transitions of 2027 in the IANA time zone database 2025b, except those that follow Ramadan.
constexpr SkippedHour skipped_hours[] = {
    {3, 8, 7, 0, "America/Havana Cuba "},
    {3, 8, 7, 2,
     "America/Adak America/Anchorage America/Atka America/Boise America/Cambridge_Bay America/Chicago "
     "America/Ciudad_Juarez America/Denver America/Detroit America/Edmonton America/Ensenada "
     "America/Fort_Wayne America/Glace_Bay America/Goose_Bay America/Grand_Turk America/Halifax "
     "America/Indiana/Indianapolis America/Indiana/Knox America/Indiana/Marengo America/Indiana/Petersburg "
     "America/Indiana/Tell_City America/Indiana/Vevay America/Indiana/Vincennes America/Indiana/Winamac "
     "America/Indianapolis America/Inuvik America/Iqaluit America/Juneau America/Kentucky/Louisville "
     "America/Kentucky/Monticello America/Knox_IN America/Los_Angeles America/Louisville America/Matamoros "
     "America/Menominee America/Metlakatla America/Miquelon America/Moncton America/Montreal "
     "America/Nassau America/New_York America/Nipigon America/Nome America/North_Dakota/Beulah "
     "America/North_Dakota/Center America/North_Dakota/New_Salem America/Ojinaga America/Pangnirtung "
     "America/Port-au-Prince America/Rainy_River America/Rankin_Inlet America/Resolute "
     "America/Santa_Isabel America/Shiprock America/Sitka America/St_Johns America/Thule "
     "America/Thunder_Bay America/Tijuana America/Toronto America/Vancouver America/Winnipeg "
     "America/Yakutat America/Yellowknife Atlantic/Bermuda CST6CDT Canada/Atlantic Canada/Central "
     "Canada/Eastern Canada/Mountain Canada/Newfoundland Canada/Pacific EST5EDT MST7MDT Mexico/BajaNorte "
     "Navajo PST8PDT US/Alaska US/Aleutian US/Central US/East-Indiana US/Eastern US/Indiana-Starke "
     "US/Michigan US/Mountain US/Pacific "},
    {3, 23, 5, 2, "Asia/Jerusalem Asia/Tel_Aviv Israel "},
    {3, 24, 6, 2, "Asia/Gaza Asia/Hebron "},
    {3, 24, 6, 23, "America/Godthab America/Nuuk America/Scoresbysund "},
    {3, 25, 7, 0, "Asia/Beirut Atlantic/Azores "},
    {3, 25, 7, 1,
     "Antarctica/Troll Atlantic/Canary Atlantic/Faeroe Atlantic/Faroe Atlantic/Madeira Eire Europe/Belfast "
     "Europe/Dublin Europe/Guernsey Europe/Isle_of_Man Europe/Jersey Europe/Lisbon Europe/London GB "
     "GB-Eire Portugal WET "},
    {3, 25, 7, 2,
     "Africa/Ceuta Arctic/Longyearbyen Atlantic/Jan_Mayen CET Europe/Amsterdam Europe/Andorra "
     "Europe/Belgrade Europe/Berlin Europe/Bratislava Europe/Brussels Europe/Budapest Europe/Busingen "
     "Europe/Chisinau Europe/Copenhagen Europe/Gibraltar Europe/Ljubljana Europe/Luxembourg Europe/Madrid "
     "Europe/Malta Europe/Monaco Europe/Oslo Europe/Paris Europe/Podgorica Europe/Prague Europe/Rome "
     "Europe/San_Marino Europe/Sarajevo Europe/Skopje Europe/Stockholm Europe/Tirane Europe/Tiraspol "
     "Europe/Vaduz Europe/Vatican Europe/Vienna Europe/Warsaw Europe/Zagreb Europe/Zurich MET Poland "},
    {3, 25, 7, 3,
     "Asia/Famagusta Asia/Nicosia EET Europe/Athens Europe/Bucharest Europe/Helsinki Europe/Kiev "
     "Europe/Kyiv Europe/Mariehamn Europe/Nicosia Europe/Riga Europe/Sofia Europe/Tallinn Europe/Uzhgorod "
     "Europe/Vilnius Europe/Zaporozhye "},
    {4, 24, 5, 0, "Africa/Cairo Egypt "},
    {9, 1, 6, 22, "Chile/EasterIsland Pacific/Easter "},
    {9, 2, 7, 0, "America/Santiago Chile/Continental "},
    {9, 24, 7, 2, "Antarctica/McMurdo Antarctica/South_Pole NZ NZ-CHAT Pacific/Auckland Pacific/Chatham "},
    {10, 1, 7, 2,
     "Antarctica/Macquarie Australia/ACT Australia/Adelaide Australia/Broken_Hill Australia/Canberra "
     "Australia/Currie Australia/Hobart Australia/LHI Australia/Lord_Howe Australia/Melbourne "
     "Australia/NSW Australia/South Australia/Sydney Australia/Tasmania Australia/Victoria "
     "Australia/Yancowinna Pacific/Norfolk "},
};

/// Returns whether the schedule selects the skipped hour in some year.
bool can_be_due(const CronSchedule& schedule, const SkippedHour& skipped) {
  const auto day = schedule.days.lower_bound(skipped.first_day);
  const bool on_day = day != schedule.days.end() && *day < skipped.first_day + 7;
  const bool on_weekday = schedule.weekdays.contains(skipped.weekday);
  return schedule.months.contains(skipped.month) && schedule.hours.contains(skipped.hour) &&
         (schedule.either_day ? on_day || on_weekday : on_day && on_weekday);
}

void check_schedule(model::JobView job, DiagnosticSink& sink) {
  if (!job.time_zone() || model::mode_of(job) != model::JobMode::scheduled) return;
  const auto schedule = *parse_cron(*job.schedule());
  if (schedule.hours.size() == 24) return;  // the time between its runs stays the same
  for (const auto& skipped : skipped_hours) {
    if (contains(split(skipped.zones, " "), *job.time_zone()) && can_be_due(schedule, skipped)) {
      sink.report(catalog::skipped_by_daylight_saving, job.schedule().span(), job->path, *job.time_zone())
          .with_label(fmt::format("that day has no {0:02}:00 to {0:02}:59", skipped.hour))
          .with_hint("choose another hour, or remove `time_zone` to use UTC");
    }
  }
}

}  // namespace

void check_daylight_saving(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    if (const auto job = model::job_of(model, service)) check_schedule(job, sink);
  }
  for (const auto job : all<model::JobView>(model)) check_schedule(job, sink);
}

}  // namespace herdc::checks
