# The apps. `shape` selects a component in cluster.herd: web, worker or cron.
shop: { shape: web, team: retail, repository: https://git.example.com/retail/shop, critical: true }
blog: { shape: web, team: press, repository: https://git.example.com/press/blog }
cart: { shape: web, team: retail, repository: https://git.example.com/retail/cart, critical: true }
search: { shape: web, team: retail, repository: https://git.example.com/retail/search, cpus: 1, memory: 1GiB }
prices: { shape: web, team: retail, repository: https://git.example.com/retail/prices }
reviews: { shape: web, team: retail, repository: https://git.example.com/retail/reviews }
account: { shape: web, team: people, repository: https://git.example.com/people/account, critical: true }
login: { shape: web, team: people, repository: https://git.example.com/people/login, critical: true }
profile: { shape: web, team: people, repository: https://git.example.com/people/profile }
news: { shape: web, team: press, repository: https://git.example.com/press/news }
archive: { shape: web, team: press, repository: https://git.example.com/press/archive }
photos: { shape: web, team: press, repository: https://git.example.com/press/photos }
jobs: { shape: web, team: people, repository: https://git.example.com/people/jobs }
careers: { shape: web, team: people, repository: https://git.example.com/people/careers }
help: { shape: web, team: care, repository: https://git.example.com/care/help }
tickets: { shape: web, team: care, repository: https://git.example.com/care/tickets }
chat: { shape: web, team: care, repository: https://git.example.com/care/chat, branch: main }
forum: { shape: web, team: care, repository: https://git.example.com/care/forum, branch: v2 }
status: { shape: web, team: care, repository: https://git.example.com/care/status }
survey: { shape: web, team: care, repository: https://git.example.com/care/survey }
catalog: { shape: web, team: retail, repository: https://git.example.com/retail/catalog }
wishlist: { shape: web, team: retail, repository: https://git.example.com/retail/wishlist }
gifts: { shape: web, team: retail, repository: https://git.example.com/retail/gifts }
coupons: { shape: web, team: retail, repository: https://git.example.com/retail/coupons }
stores: { shape: web, team: retail, repository: https://git.example.com/retail/stores }
maps-ui: { shape: web, team: geo, repository: https://git.example.com/geo/maps-ui }
routes: { shape: web, team: geo, repository: https://git.example.com/geo/routes }
transit: { shape: web, team: geo, repository: https://git.example.com/geo/transit }
weather: { shape: web, team: geo, repository: https://git.example.com/geo/weather }
tiles: { shape: web, team: geo, repository: https://git.example.com/geo/tiles, cpus: 2, memory: 2GiB }
admin: { shape: web, team: care, repository: https://git.example.com/care/admin }
reports: { shape: web, team: money, repository: https://git.example.com/money/reports, memory: 768MiB }
invoices: { shape: web, team: money, repository: https://git.example.com/money/invoices }
taxes: { shape: web, team: money, repository: https://git.example.com/money/taxes }
payroll: { shape: web, team: money, repository: https://git.example.com/money/payroll }
budget: { shape: web, team: money, repository: https://git.example.com/money/budget }
mails: { shape: worker, team: post, repository: https://git.example.com/post/mails, critical: true }
letters: { shape: worker, team: post, repository: https://git.example.com/post/letters, queue: slow }
parcels: { shape: worker, team: post, repository: https://git.example.com/post/parcels, queue: slow }
push: { shape: worker, team: post, repository: https://git.example.com/post/push }
sms: { shape: worker, team: post, repository: https://git.example.com/post/sms }
thumbs: { shape: worker, team: press, repository: https://git.example.com/press/thumbs }
video: { shape: worker, team: press, repository: https://git.example.com/press/video, cpus: 4, memory: 4GiB }
index: { shape: worker, team: retail, repository: https://git.example.com/retail/index, cpus: 1, memory: 1GiB }
feeds: { shape: worker, team: retail, repository: https://git.example.com/retail/feeds }
imports: { shape: worker, team: retail, repository: https://git.example.com/retail/imports }
exports: { shape: worker, team: money, repository: https://git.example.com/money/exports }
refunds: { shape: worker, team: money, repository: https://git.example.com/money/refunds, critical: true }
dunning: { shape: worker, team: money, repository: https://git.example.com/money/dunning }
geocode: { shape: worker, team: geo, repository: https://git.example.com/geo/geocode }
heatmap: { shape: worker, team: geo, repository: https://git.example.com/geo/heatmap }
audit: { shape: worker, team: care, repository: https://git.example.com/care/audit }
nightly: { shape: cron, team: retail, args: [rake, nightly] }
cleanup: { shape: cron, team: care, args: [rake, cleanup] }
backup-check: { shape: cron, team: care, args: [rake, backup-check] }
rates: { shape: cron, team: money, args: [rake, rates] }
sitemap: { shape: cron, team: press, args: [rake, sitemap] }
trends: { shape: cron, team: press, args: [rake, trends] }
digest: { shape: cron, team: post, args: [rake, digest] }
