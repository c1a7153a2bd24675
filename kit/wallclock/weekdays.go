package wallclock

import (
	"slices"
	"strings"
)

// weekdays has the names that date +%A prints in the common locales, one language in a line.
var weekdays = []string{
	"montag dienstag mittwoch donnerstag freitag samstag sonnabend sonntag",
	"lundi mardi mercredi jeudi vendredi samedi dimanche",
	"lunes martes miércoles miercoles jueves viernes sábado sabado domingo",
	"dilluns dimarts dimecres dijous divendres dissabte diumenge",
	"lunedì lunedi martedì martedi mercoledì mercoledi giovedì giovedi venerdì venerdi sabato domenica",
	"segunda terça terca quarta quinta sexta sábado sabado domingo",
	"luni marți marţi miercuri joi vineri sâmbătă duminică",
	"maandag dinsdag woensdag donderdag vrijdag zaterdag zondag",
	"måndag tisdag onsdag torsdag fredag lördag söndag",
	"mandag tirsdag onsdag torsdag fredag lørdag søndag",
	"maanantai tiistai keskiviikko torstai perjantai lauantai sunnuntai",
	"poniedziałek wtorek środa śro czwartek piątek sobota niedziela",
	"pondělí úterý středa čtvrtek čt pátek sobota neděle",
	"hétfő kedd szerda csütörtök péntek szombat vasárnap",
	"pazartesi pzt salı çarşamba çrş perşembe prş cuma cumartesi cts pazar",
	"senin selasa rabu kamis jumat sabtu minggu",
	"понедельник пн вторник среда четверг чт пятница пт суббота сб воскресенье вс",
	"星期一 星期二 星期三 星期四 星期五 星期六 星期日 一 二 三 四 五 六 日",
	"月曜日 火曜日 水曜日 木曜日 金曜日 土曜日 日曜日",
	"월요일 화요일 수요일 목요일 금요일 토요일 일요일",
}

// AreWeekdays reports whether all words, in lower case, are weekdays of one language other than English, or their abbreviations.
func AreWeekdays(words []string) bool {
	return slices.ContainsFunc(weekdays, func(language string) bool {
		isForeign := func(word string) bool { return len(word) < 2 || !strings.Contains(" "+language, " "+word) }
		return !slices.ContainsFunc(words, isForeign)
	})
}
