site: web.prod.example.com
