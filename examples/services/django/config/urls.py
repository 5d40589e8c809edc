from django.urls import path

from orders import views

urlpatterns = [
    path("webhooks/pay", views.pay),
    path("webhooks/receipt", views.receipt),
]
