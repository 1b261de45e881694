/* Built by make fix-console. Contains Preact (MIT). */
var C,nn,Po,de,yt,Ze,on,Ve,sn,St,wt,rn,qe=Symbol.for("pv"),Qe={},Xe=[],Mo=/^m(i|n|o|s|text|space)$/,an=Array.isArray,cn=Xe.
slice,Se=Object.assign;function ve(e){e&&e.parentNode&&e.remove()}function Ke(e,t,n,s,r){var i={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:qe,__v:r||
++nn,__i:-1,__u:0};return!r&&C.vnode&&C.vnode(i),i}function p(e){return e.children}function Je(e,t){this.props=e,this.context=t,this.__g=0}function ke(e,t){if(t!=null){for(var n;t<
e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
ke(e.__,e.__i+1)}function vt(e){(8&e.__g||(e.__g|=8,de.push(e),Ze++))&&yt==C.debounceRendering||((yt=C.debounceRendering)||
queueMicrotask)(ln)}function ln(){try{for(var e,t,n,s,r,i,a,c=1;de.length;)if(C.__k&&C.__k(),de.length>c&&de.sort(on),e=
de.shift(),c=de.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(n=Se({constructor:qe},t)).__v=t.__v+1,C.vnode&&
C.vnode(n),kt(r,n,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||ke(t),32&t.__u,a),n.__v=t.__v,n.__.__k[n.__i]=n,fn(i,n,a),
t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=null,n.__k.some(function(d){return d&&(n.__e=d.__e)})}finally{
(Ze=de.length)&&(yt||queueMicrotask)(ln)}}function dn(e,t,n,s,r,i,a,c,d,u,m){var _,f,l,h,$,x,R,T=s.__k||Xe;for(an(t)||(t=
[t]),d=Eo(n,t,T,d,x=t.length),_=0;_<x;_++)(l=n.__k[_])!=null&&(f=~l.__i&&T[l.__i]||Qe,l.__i=_,R=kt(e,l,f,r,i,a,c,d,u,m),
h=l.__e,(f.ref!=l.ref||8&f.__u)&&(f.ref&&xt(f.ref,null,l,f),l.ref&&m.push(l.ref,l.__c||h,l)),$=$||h,!(4&l.__u)||l.__v&&d&&
d==f.__e&&typeof l.type=="function"?typeof l.type=="function"&&R!==void 0?d=R:h&&(d=h.nextSibling):d=un(l,d,e,!f.__v),f.
__&&(f.__=f.__e=null),l.__u&=-21);return n.__e=$,d}function Eo(e,t,n,s,r){var i,a,c,d,u,m,_,f,l,h=n.length,$=h,x=0,R=0,T=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=T[i]=Ke(null,a):an(a)?a=T[i]=Ke(p,{children:a}):a.constructor===qe&&a.__b?a=T[i]=Ke(a.type,a.props,a.key,a.ref,
a.__v):T[i]=a,d=i+x,a.__=e,a.__b=e.__b+1,c=null,~(u=a.__i=qo(a,n,d,$))&&($--,(c=n[u])&&(c.__u|=2)),c&&c.__v?(a.__u|=16,u==
d-1?x--:u==d+1?x++:u!=d&&(u>d?x--:x++,R=1)):(~u||(r>h?x--:r<h&&x++),typeof a.type!="function"&&(a.__u|=4))):T[i]=null;if(R){
for(m=[],_=[],i=0;i<r;i++)if((a=T[i])&&16&a.__u){for(x=0,f=m.length;x<f;)m[l=x+f>>1]<a.__i?x=l+1:f=l;m[x]=a.__i,_[i]=x+1}
for(x=m.length;i--;)_[i]&&(_[i]==x?x--:T[i].__u|=4)}if($)for(i=0;i<h;i++)!(c=n[i])||2&c.__u||(c.__e==s&&(s=ke(c)),Tt(c,c));
return s}function un(e,t,n,s){var r,i,a,c,d;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=un(a,t,n,!1));return t}for(t&&!t.parentNode&&(t=ke(e))&&!t.parentNode&&(t=null),c=e.__e,d=
t;d&&d.nodeType==8;)d=d.nextSibling;for(c!=d&&(!s&&n.moveBefore&&c.parentNode?n.moveBefore(c,t):n.insertBefore(c,t||null)),
t=c;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function qo(e,t,n,s){var r,i=e.key,a=e.type,c=t[n],d=c&&!(2&c.__u);if(c===null&&i==null||d&&i==c.key&&a==c.type)return n;
if(s>(d?1:0)){for(r=n-1;r>=0;r--)if((c=t[r])&&!(2&c.__u)&&i==c.key&&a==c.type)return r;for(r=n+1;r<t.length;r++)if((c=t[r])&&
!(2&c.__u)&&i==c.key&&a==c.type)return r}return-1}function tn(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}
function Ge(e,t,n,s,r){var i,a;if(t=="style")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)n&&t in n||tn(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||tn(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(a=wt[t]||(wt[t]=Lo(t)),(e.__a||
(e.__a={}))[t]=St,i=t!=(t=t.replace(sn,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),n?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function Lo(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[Ve]==null)
t[Ve]=St++;else if(t[Ve]<this.__a[e])return;return n(C.event?C.event(t):t)}}}function kt(e,t,n,s,r,i,a,c,d,u){var m,_,f,
l,h,$,x,R,T,j,L,bt,Zt,Qt,ye,Xt,le,we,se=t.type;if(t.constructor!==qe)return null;128&n.__u&&(d=32&n.__u,m=n.__c.__z)&&(t.
__u|=d,_=i=[],m.nodeType==8?c=Ye(m,i):i.push(m),c=i[0]||c),(m=C.__b)&&m(t);e:if(typeof se=="function"){f=a.length;try{if(R=
t.props,T=(m=se.prototype)&&m.render,j=(m=se.contextType)&&s[m.__c],L=m?j?j.props.value:m.__:s,(l=n.__c)?(t.__c=l,2&l.__g&&
(l.__g|=1)):(T?t.__c=l=new se(R,L):(t.__c=l=new Je(R,L),l.constructor=se,l.render=Io),j&&j.sub(l),l.state||(l.state={}),
l.__n=s,l.__g|=8,l.__h=[],l.__k=[]),T&&(l.__s||(l.__s=l.state),se.getDerivedStateFromProps&&(l.__s==l.state&&(l.__s=Se({},
l.__s)),Se(l.__s,se.getDerivedStateFromProps(R,l.__s)))),h=l.props,$=l.state,l.__v=t,n.__c){if(R!==h&&T&&!se.getDerivedStateFromProps&&
l.componentWillReceiveProps&&l.componentWillReceiveProps(R,L),t.__v==n.__v&&!(8&l.__g)||!(4&l.__g)&&l.shouldComponentUpdate&&
l.shouldComponentUpdate(R,l.__s,L)===!1){t.__v!=n.__v&&(l.props=R,l.state=l.__s,l.__g&=-9),t.__e=n.__e,t.__k=n.__k,t.__k.
some(function(Z){Z&&(Z.__=t)}),Xe.push.apply(l.__h,l.__k),l.__k=[],l.__h.length&&a.push(l),c=ke(n);break e}l.componentWillUpdate&&
l.componentWillUpdate(R,l.__s,L),T&&l.componentDidUpdate&&l.__h.push(function(){l.componentDidUpdate(h,$,x)})}else T&&!se.
getDerivedStateFromProps&&l.componentWillMount&&l.componentWillMount(),T&&l.componentDidMount&&l.__h.push(l.componentDidMount);
l.context=L,l.props=R,l.__P=e,l.__g&=-5,bt=C.__r,Zt=T?1:25;do l.__g&=-9,bt&&bt(t),m=l.render(l.props,l.state=l.__s,l.context);while(8&
l.__g&&--Zt);T&&(Xe.push.apply(l.__h,l.__k),l.__k=[]),l.state=l.__s,l.getChildContext&&(s=Se({},s,l.getChildContext())),
T&&n.__c&&l.getSnapshotBeforeUpdate&&(x=l.getSnapshotBeforeUpdate(h,$)),Qt=m&&m.type===p&&m.key==null?m.props.children:m,
R.__P&&(m=c,r=(e=R.__P).namespaceURI,d=i=null,n.props&&n.props.__P!=e&&(n.__k.some(function(Z){Z&&Tt(Z,Z)}),n.__k=null),
c=n.__k&&ke(n,0)),c=dn(e,Qt,t,n,s,r,i,a,c,d,u),R.__P&&(t.__e=null,c=m),t.__u&=-161,_&&_.some(ve),l.__h.length&&a.push(l),
1&l.__g&&(l.__g&=-4)}catch(Z){if(a.length=f,t.__v=null,d||i)if(Z&&Z.then){if(t.__u|=128|d,i){for(~(le=i.indexOf(c||void 0))||
(le=i.length);(we=i[le-1])&&we.nodeType==8;)le--;for(;le<i.length;le++)if(we=i[le])if(i[le]=null,ye){if(we==Xt)break}else{
if(we.nodeType!=8)break;we.data.startsWith("$s")&&(Xt=Ye(ye=we))}}if(!ye){for(;c&&c.nodeType==8&&c.nextSibling;)c=c.nextSibling;
ye=c}(m=Ye(ye=t.__c.__z||(t.__c.__z=ye)))?(t.__e=ye,c=m):t.__e=c,c=c&&c.nextSibling}else i&&i.some(ve);else t.__e=n.__e;
t.__k||(t.__k=n.__k||[]),t.__k.some(function(en){en&&(en.__=t)}),Z&&Z.then||mn(t),(m=n.__c)&&m.__v!=t&&((t.__c=m).__v=t),
C.__e(Z,t,n)}}else c=t.__e=Oo(n.__e,t,n,s,r,i,a,d,u,e);return(m=C.diffed)&&m(t),c}function Ye(e,t){if(e&&e.nodeType==8&&
e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.data.startsWith(
"/$s")&&!--n)return e}t&&t.push(e)}}function mn(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(mn))}function fn(e,t,n){for(var s=0;s<
n.length;)xt(n[s++],n[s++],n[s++]);C.__c&&C.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){i.call(r)})}catch(i){
C.__e(i,r.__v)}})}function Oo(e,t,n,s,r,i,a,c,d,u){var m,_,f,l,h,$,x,R,T=n.props||Qe,j=t.props,L=t.type;if(L=="svg"?r="h\
ttp://www.w3.org/2000/svg":L=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.org/1999/xhtml"),i){for(m=
0;m<i.length;m++)if((h=i[m])&&(L?h.localName==L:h.nodeType==3)){e=h,i[m]=null;break}}if(!e){if(R=u.ownerDocument||document,
!L)return R.createTextNode(j);e=R.createElementNS(r,L,j.is?j:u),c&&(C.__m&&C.__m(t,i),c=!1),i=null}if(L){if(u=L=="templa\
te"&&e.content||e,i=L=="textarea"&&j.defaultValue!=null?null:i&&cn.call(u.childNodes),!c&&i)for(T={},m=0;m<e.attributes.
length;m++)T[(h=e.attributes[m]).name]=h.value;for(m in T)h=T[m],m=="dangerouslySetInnerHTML"?f=h:m=="children"||m in j||
m=="value"&&"defaultValue"in j||m=="checked"&&"defaultChecked"in j||Ge(e,m,null,h,r);for(m in j)h=j[m],m=="children"?l=h:
m=="dangerouslySetInnerHTML"?_=h:m=="value"?$=h:m=="checked"?x=h:c&&typeof h!="function"||T[m]===h||Ge(e,m,h,T[m],r);_?(c||
f&&(_.__html==f.__html||_.__html==e.innerHTML)||(e.innerHTML=_.__html),t.__k=[]):(f&&(e.textContent=""),(L=="foreignObje\
ct"||r=="http://www.w3.org/1998/Math/MathML"&&Mo.test(L))&&(r="http://www.w3.org/1999/xhtml"),dn(u,l,t,n,s,r,i,a,i?i[0]:
n.__k&&ke(n,0),c,d),i&&i.some(ve)),c&&L!="textarea"||(m="value",L=="progress"&&$==null?e.removeAttribute(m):$==null||$===
e[m]&&(L!="progress"||$)||Ge(e,m,$,T[m],r),m="checked",x!=null&&x!=e[m]&&Ge(e,m,x,T[m],r))}else T===j||c&&e.data==j||(e.
data=j);return e}function xt(e,t,n,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,
typeof t=="function"?t():e(null)):e.current=t}catch(r){C.__e(r,n)}}function Tt(e,t,n){var s,r,i,a;if(C.unmount&&C.unmount(
e),!(s=e.ref)||s.current&&s.current!=e.__e||xt(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(c){
C.__e(c,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&Tt(s[a],t,typeof e.type!="function"||n&&!e.props.__P);
n||((s=e.__c)&&(s=s.__z)&&(r=Ye(s,i=[]))&&(s==e.__e&&i.some(ve),ve(r),ve(s)),ve(e.__e)),e.__e=e.__c=e.__=null}function Io(e,t,n){
return this.constructor(e,n)}function pn(e,t){var n,s,r,i;C.__&&C.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&
e.__u)?null:t.__k,t.__k=Ke(p,{children:[e]}),r=[],i=[],kt(t,t.__k,s||Qe,Qe,t.namespaceURI,s?null:t.firstChild?cn.call(t.
childNodes):null,r,s?s.__e:t.firstChild,n,i),fn(r,t.__k,i),t.__k.props.children=null}function _n(e){function t(n){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,vt(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),n.children}
return t.__c="__cC"+rn++,t.__=e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}C={__e:function(e,t,n,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(c){e=c}}throw Ze=0,e}},nn=0,Po=function(e){return e!=null&&e.constructor===qe},
Je.prototype.setState=function(e,t){var n=this.__s;n&&n!=this.state||(n=this.__s=Se({},this.state)),typeof e=="function"&&
(e=e(Se({},n),this.props)),e&&(Se(n,e),this.__v&&(t&&this.__k.push(t),vt(this)))},Je.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),vt(this))},Je.prototype.render=p,de=[],Ze=0,on=function(e,t){return e.__v.__b-t.__v.
__b},Ve=Symbol(),sn=/(PointerCapture)$|Capture$/i,St=0,wt={},rn=0;var kn,V,hn,Ct=Object.is,et=0,xn=[],tt=[],F=C,gn=F.__r,bn=F.diffed,yn=F.__c,wn=F.unmount;function Oe(e){var t=kn++;F.__h&&
F.__h(V,t,et||e),et=0;var n=V.__H||(V.__H={__:[],__h:[]});return n.__[t]||(n.__[t]={})}function v(e){return et=1,Bo(An,e)}
function Bo(e,t,n){var s,r=Oe(2);return r.t=e,r.__c||(r.__=[n?n(t):An(void 0,t),function(i){var a=(r.__N||r.__)[0],c=r.t(
a,i);Ct(a,c)||(r.__N=[c,r.__[1]],r.__c.setState({}))}],r.__c=V,V.__f||(V.__f=!0,V.shouldComponentUpdate=(s=V.shouldComponentUpdate,
function(i,a,c){var d=this.__H;if(!d)return!0;var u=!1,m=this.props!=i;if(d.__.some(function(f){f.__N&&(u=!0,Ct(f.__[0],
f.__N[0])||(m=!0))}),s){var _=s.call(this,i,a,c);return u?_||m:_}return!u||m}))),r.__}function Q(e,t){var n=Oe(3);!F.__s&&
Nt(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,V.__H.__h.push(n))}function Tn(e,t){var n=Oe(4);!F.__s&&Nt(n.__H,t)&&(n.__P=!1,n.__=
e,n.u=t,V.__h.push(n))}function ue(e){return et=5,jo(function(){return{current:e}},[])}function jo(e,t){var n=Oe(7);return Nt(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function re(e){var t=V.context[e.__c],n=Oe(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(V)),t.props.value):e.__}function Cn(e){for(var t,n=[],s=function(){try{Le(t)}catch(r){e?F.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
n.push(t))}};t=tt.shift();)s();tt=n}function Fo(){var e;do for(Cn(1);e=xn.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
Le),t.__h.some(At),t.__h=[]}catch(n){t.__h=[],F.__e(n,e.__v)}}while(tt.length)}F.__k=Cn,F.__r=function(e){gn&&gn(e);var t=e.
__c,n=t.__H;n&&(V==t?t.__h=[]:(n.__h.some(Le),n.__h.some(At)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),V=t,kn=0},F.diffed=function(e){bn&&bn(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Sn(xn.push(t)),t.__H.__.some(
function(n){n.u&&(n.__H=n.u)})),V=null},F.__c=function(e,t){t.some(function(n){try{n.__h.some(Le),n.__h=n.__h.filter(function(s){
return!s.__||At(s)})}catch(s){n.__h=[function(){throw s}]}}),yn&&yn(e,t)},F.unmount=function(e){wn&&wn(e);var t,n,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&
n.__c}r.__P=n,Sn(tt.push(r))}else Le(r)}catch(i){t=i}}),s.__H=void 0,t&&F.__e(t,s.__v))};var vn=typeof requestAnimationFrame==
"function";function Do(e){var t=function(){clearTimeout(n),vn&&cancelAnimationFrame(s),setTimeout(e)},n=setTimeout(t,35),
s=vn&&requestAnimationFrame(t)}function Sn(e){e!=1&&hn==F.requestAnimationFrame||((hn=F.requestAnimationFrame)||Do)(Fo)}
function Le(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function At(e){e.__c=e.__()}function Nt(e,t){return!e||
e.length!=t.length||t.some(function(n,s){return!Ct(n,e[s])})}function An(e,t){return typeof t=="function"?t(e):t}var A=await(await fetch("settings.json")).json();A.nodes=A.nodes.map(e=>new URL("..",location.href).pathname.slice(0,-1)+
e);var Ne={on:!1},Uo=/\/(Read|Get|GetTimeline|List(Timelines|Cursors|Recipients|Policies|Access))$/,ie={get:()=>sessionStorage.
getItem("token")??"",set:e=>sessionStorage.setItem("token",e)},G=class extends Error{constructor(n,s){super(n);this.status=
s}status;get transient(){return this.status===0||this.status===429||this.status>=500}},Ho=15e3;async function me(e,t,n){
let s=new Headers(t&&{"Content-Type":"application/json"});ie.get()&&s.set("Authorization","Bearer "+ie.get());let r,i;try{
r=await fetch(e,{method:t?"POST":"GET",body:JSON.stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([n,AbortSignal.
timeout(Ho)])}),i=await r.text()}catch{throw new G("the server does not answer",0)}if(r.ok)return i;r.status===401&&e.startsWith(
"/")&&dispatchEvent(new Event("refused"));let a=r.headers.get("Content-Type")??"";if(a.includes("json")){let{message:c,detail:d}=JSON.
parse(i);i=c??d??i}else(a.includes("html")||!i.trim())&&(i=`a proxy answers ${e} with the HTTP status ${r.status}`);throw new G(
i.trim(),r.status)}var Rt=0,Nn=[];function Rn(e,t){Rt=A.nodes.indexOf(e),Nn=t}function Wo(e){let t=A.nodes.map((n,s)=>(e+
1+s)%A.nodes.length);return t.find(n=>!Nn.includes(A.nodes[n]))??t[0]}async function nt(e,t,n){let s=Rt;try{return JSON.
parse(await me(A.nodes[s]+e,t,n))}catch(r){throw r instanceof G&&r.transient&&!n.aborted&&(Rt=Wo(s),dispatchEvent(new Event(
"failed"))),r}}async function g(e,t,n,s){let r="/tidemark.v1."+e;return Ne.on&&Uo.test(e)&&(t={...t,consistency:{local:{}}}),
s===void 0?nt(r,t,n):JSON.parse(await me(s+r,t,n))}var ot=(...e)=>t=>{if(!(t instanceof G&&e.includes(t.status)))throw t};function J(e,t={}){let n=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${n.size?"?"+n:""}`}var I=(e,t)=>{
location.hash=J(e,t)};function $n(){let[e,t]=v(location.hash);Q(()=>{let r=()=>t(location.hash);return r(),addEventListener(
"hashchange",r),()=>removeEventListener("hashchange",r)},[]);let[,n,s]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:n||"\
overview",params:Object.fromEntries(new URLSearchParams(s))}}var zo=Symbol.for("pv"),Go=0;function o(e,t,n,s,r,i){t||(t={});var a,c,d=t;if("ref"in d&&typeof e!="function")for(c in d={},t)c=="ref"?a=t[c]:d[c]=t[c];
var u={type:e,props:d,key:n,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:zo,__v:--Go,__i:-1,__u:0};return(r||
i)&&(u.__source=r,u.__self=i),C.vnode&&C.vnode(u),u}var B=50,q=e=>o("span",{class:`badge ${e.tone??""}`,children:e.children}),k=e=>o("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children}),P=({of:e})=>e?o("time",{dateTime:e,title:e,children:[e.slice(0,19).replace(
"T"," ")," UTC"]}):o(p,{children:"\u2013"}),X=({id:e})=>o("a",{href:J("timeline",{id:e}),children:e}),ee=e=>o("a",{href:J(
"message",{timeline:e.timeline,seq:e.seq}),children:e.children??`#${e.seq}`}),b=e=>o("section",{"aria-label":e.title,children:[
o("div",{class:"row heading",children:[o("h2",{children:e.title}),o("div",{class:"row",children:e.tools})]}),e.children]}),
Y=e=>o("button",{type:"button","aria-pressed":e.on,onClick:()=>e.set(!e.on),children:e.children}),xe=({of:e})=>o("dl",{children:Object.
entries(e).map(([t,n])=>n?o(p,{children:[o("dt",{children:t}),o("dd",{children:n})]},t):null)});function S({of:{data:e,error:t},
children:n}){let s=t instanceof G?t:void 0;return o(p,{children:[t&&o(k,{tone:s?.status===403?"warn":"bad",children:[t.message,
s?.transient&&". Trying again",e!==void 0&&". What follows is the last answer","."]}),e!==void 0?n(e):!t&&o("p",{class:"\
soft","aria-busy":"true",children:"Loading\u2026"})]})}function N({name:e,rows:t,columns:n,empty:s="None.",id:r}){if(!t.
length)return o("p",{class:"soft",children:s});let i=Object.entries(n);return o("div",{class:"scroll",role:"group","aria\
-label":e,tabIndex:0,children:o("table",{"aria-label":e,children:[o("thead",{children:o("tr",{children:i.map(([a])=>o("t\
h",{scope:"col",children:a}))})}),o("tbody",{children:t.map((a,c)=>o("tr",{children:i.map(([d,u])=>o("td",{"data-label":d,
children:o("div",{children:u(a)})}))},r?.(a)??c))})]})})}function H(...e){let t=JSON.stringify(e),[n,s]=v({key:t,tokens:[]}),
r=n.key===t?n.tokens:[],i=a=>(a||r.length>0)&&o("div",{class:"row",children:[o("button",{disabled:!r.length,onClick:()=>s(
{key:t,tokens:r.slice(0,-1)}),children:"Previous"}),o("button",{disabled:!a,onClick:()=>s({key:t,tokens:[...r,a]}),children:"\
Next"}),o("span",{class:"soft",role:"status",children:["Page ",r.length+1]})]});return{token:r.at(-1)??"",buttons:i}}var $t=e=>Object.
fromEntries(new FormData(e)),Pt=({fields:e,values:t={},readOnly:n})=>o(p,{children:Object.entries(e).map(([s,{label:r,hint:i,
...a}])=>o("label",{children:[r,o("input",{name:s,defaultValue:t[s],placeholder:i,required:a.required,readOnly:n,type:a.
type,autocomplete:"off",autocapitalize:"off",spellcheck:!1})]},s+t[s]))}),W=e=>o("form",{class:"row",onSubmit:t=>(t.preventDefault(),
e.send($t(t.currentTarget))),children:[o(Pt,{fields:e.fields,values:e.values}),o("button",{class:"primary",children:e.button})]});var ne=_n(null),te=e=>re(ne).caller.verbs.includes(e);function O({verb:e,label:t,...n}){let{caller:s,ask:r}=re(ne);if(e&&
!s.verbs.includes(e))return null;let i=t&&`${t}: ${n.title}`,a=n.final?"final":void 0;return o("button",{class:a,"aria-l\
abel":i,onClick:()=>r(n),children:t??n.title})}function Vo(e){return e instanceof G&&e.transient?`The outcome is unknown\
: ${e.message}. Look before you repeat it.`:`Failed: ${e.message}.`}function Pn({action:e,closed:t}){let n=ue(null),[s]=v(
()=>new AbortController),[r,i]=v(e.values??{}),[a,c]=v(),[d,u]=[a?.tone==="",a?.tone==="good"];Tn(()=>n.current.showModal(),
[]),Q(()=>()=>s.abort(),[]);async function m(_){if(_.preventDefault(),d||u)return;let f=l=>c({tone:"",text:`${l} Closing\
 this does not undo what was sent.`});f("Waiting for the cluster.");try{c({tone:"good",text:await e.run(s.signal,r,f)})}catch(l){
c({tone:"bad",text:Vo(l)})}dispatchEvent(new Event("acted"))}return o("dialog",{ref:n,"aria-labelledby":"action","aria-d\
escribedby":"effect",onClose:t,children:o("form",{onSubmit:m,onInput:_=>i($t(_.currentTarget)),children:[o("h2",{id:"act\
ion",children:e.title}),o("p",{id:"effect",children:e.effect}),o(Pt,{fields:e.fields??{},values:e.values,readOnly:d||u}),
o("h3",{children:"On the command line"}),o("pre",{children:e.command(r)}),o("div",{"aria-live":"polite",children:a&&o(k,
{tone:a.tone,children:a.text})}),o("div",{class:"row",children:[o("button",{type:"button",onClick:()=>n.current.close(),
children:a?"Close":"Cancel"}),e.run&&o("button",{class:e.final?"primary final":"primary","aria-disabled":d||u,children:"\
Confirm"})]})]})})}var K=3e3;async function Ie(e,t){for(e&&await new Promise(n=>setTimeout(n,e));document.hidden;)await new Promise(n=>document.
addEventListener("visibilitychange",n,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function y(e,t=[],n=0){let s=JSON.
stringify(t),[r,i]=v({}),[a,c]=v(0);return Q(()=>{let d=new AbortController,{signal:u}=d;addEventListener("acted",()=>c(
a+1),{signal:u});let m=r.key===s?r.data:void 0;return(async()=>{for(let _=0;;){await Ie(_,u);let f;if(await e(u,m).then(
l=>m=l,l=>f=l),u.aborted||(i({key:s,data:m,error:f}),_=f?f instanceof G&&f.transient?K:0:n,!_))return}})(),()=>d.abort()},
[s,n,a]),r.key===s?r:{}}var Ko=new TextEncoder,jr=new TextDecoder,fe=e=>Ko.encode(e);function pe(e){let t="";for(let n of typeof e=="string"?fe(
e):e)t+=String.fromCharCode(n);return btoa(t)}function st(e=""){let t=atob(e),n=new Uint8Array(t.length);for(let s=0;s<n.
length;s++)n[s]=t.charCodeAt(s);return n}function Mn(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function Be(e){let[t="",n=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(n.padEnd(
9,"0").slice(0,9))}function rt(e,t){for(let n=0,s=Math.min(e.length,t.length);n<s;n++)if(e.charCodeAt(n)!==t.charCodeAt(n))return e.codePointAt(
n)-t.codePointAt(n);return e.length-t.length}var qn=e=>pe(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),Re=()=>qn(crypto.getRandomValues(new Uint8Array(
32))),Mt=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",fe(e))),Ln={client_id:A.oidc_client_id,redirect_uri:location.
origin+location.pathname,...A.oidc_resource&&{resource:A.oidc_resource}};async function On(e,t){let{origin:n}=new URL(e);
if(![location.href,A.oidc_issuer,...A.oidc_origins??[],...A.search_urls??[]].some(i=>new URL(i).origin===n))throw new Error(
`the provider has an endpoint at ${n}; add that to --oidc-origins`);let r=await fetch(e,t).catch(()=>{throw new Error(`${n}\
 does not answer, or does not allow requests from ${location.origin}`)});return r.json().catch(()=>{throw new Error(`${e}\
 answers with the HTTP status ${r.status}, and no JSON`)})}async function In(){let e=await On(A.oidc_issuer.replace(/\/$/,
"")+"/.well-known/openid-configuration");if(e.issuer!==A.oidc_issuer)throw new Error(`the provider names another issuer \
than --oidc-issuer: ${e.issuer??"none"}`);if(!e.authorization_endpoint||!e.token_endpoint)throw new Error("the provider \
has no page for signing in; paste one of its tokens");return e}async function Bn(){let e={state:Re(),verifier:Re(),hash:location.
hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await In()).authorization_endpoint),n={...Ln,response_type:"\
code",scope:A.oidc_scopes?.join(" ")??"openid",state:e.state,code_challenge:qn(await Mt(e.verifier)),code_challenge_method:"\
S256",...A.oidc_audience&&{audience:A.oidc_audience}};for(let[s,r]of Object.entries(n))t.searchParams.set(s,r);location.
assign(t)}var En=e=>new Error(`the provider says ${[e.error,e.error_description].filter(Boolean).join(": ")||"nothing"}`);
async function jn(){let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.
getItem("attempt")??"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??
"")),e.get("state")!==t.state)throw new Error("this tab has not begun that sign-in");let n=e.get("code");if(!n)throw En(
Object.fromEntries(e));let s=new URLSearchParams({...Ln,grant_type:"authorization_code",code:n});s.set("code_verifier",t.
verifier);let r=await On((await In()).token_endpoint,{method:"POST",body:s}),i=A.oidc_token==="id"?r.id_token:r.access_token;
if(!i)throw En(r);if(i.split(".").length!==3&&!i.startsWith("tmk_"))throw new Error("the provider gives no JSON Web Toke\
n; set --oidc-audience or --oidc-resource, or --oidc-token id");ie.set(i)}function Fn(e,t){let n=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,c,d])=>[c,d]);n.has(s)||n.set(s,[]),n.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return n}var je=e=>e.reduce((t,n)=>t+n,0),Te=(e,t)=>e?.get(t)?.map(n=>n.
value)??[],Fe=(e,t)=>e?.has(t)?je(Te(e,t)):NaN,$e=({from:e,to:t},n)=>Math.max(0,je(Te(t,n))-je(Te(e,n)));function De(e,t){
let n=new Map;for(let{from:s,to:r}of e)for(let[i,a]of[[r,1],[s,-1]])for(let{labels:c,value:d}of i.get(t+"_bucket")??[]){
let u=c.le==="+Inf"?1/0:Number(c.le);n.set(u,(n.get(u)??0)+a*d)}return it(.99,[...n].sort(([s],[r])=>s-r))}function it(e,t){
let n=e*(t.at(-1)?.[1]??0),[s,r]=[0,0];for(let[i,a]of n>0?t:[]){if(a>=n)return i===1/0?s:s+(i-s)*(n-r)/(a-r);[s,r]=[i,a]}
return NaN}var _e=e=>e.role==="MEMBER_ROLE_VOTER",Ue=5*6e4,Jo=5e3,Dn=e=>"name of "+e;function Yo(e){let t=e.filter(i=>!i.name),s=(D(
e)?.members??[]).filter(i=>!e.some(a=>a.name===i.node_id)),r=t.length===1&&s.length===1&&!s[0].reachable?s[0].node_id:void 0;
for(let i of t)i.name=r??/^https?:\/\/(\S+)/.exec(i.error)?.[1]??location.host}async function oe(e,t){let n=AbortSignal.
any([e,AbortSignal.timeout(Jo)]),s=await Promise.all(A.nodes.map(async a=>{try{let c=await g("ClusterService/Status",{},
n,a);sessionStorage.setItem(Dn(a),c.node_id);let d=t&&Fn(await me(a+"/metrics",void 0,n),t);return{path:a,name:c.node_id,
status:c,metrics:d}}catch(c){return{path:a,name:sessionStorage.getItem(Dn(a))??"",error:c.message}}}));Yo(s);let r=D(s),
i=s.filter(a=>!a.status).map(a=>a.path);return r&&Rn(s.find(a=>a.status===r).path,i),s}function D(e){let t=n=>2*Number(n.
term)+ +(n.role==="leader");return e.flatMap(n=>n.status??[]).sort((n,s)=>t(s)-t(n))[0]}function at(e,t){let n=e.at(-1),
s=c=>c.nodes[t].status?.started_at,r=e.find(c=>c.nodes[t].metrics&&s(c)===s(n)),[i,a]=[r?.nodes[t].metrics,n.nodes[t].metrics];
return i&&a&&r!==n?[{from:i,to:a,seconds:(n.millis-r.millis)/1e3}]:[]}var Ce=({alert:e})=>o("a",{href:J("runbook",{alert:e}),"aria-label":`What to do about ${e}`,children:"What to do"}),ct=({
of:e})=>o(p,{children:e.split(/(\[[^\]]+\]\([^)]+\)|`[^`]+`|\*\*[^*]+\*\*)/).map((t,n)=>{if(n%2===0)return t;if(t[0]==="\
`")return o("code",{children:t.slice(1,-1)});if(t[0]==="*")return o("strong",{children:t.slice(2,-2)});let[s,r]=t.slice(
1,-1).split("](");if(r[0]==="#")return o("a",{href:J("runbook",{alert:r.slice(1)}),children:o(ct,{of:s})});let i=r.includes(
"://")?r:("docs/"+r).replace("docs/../","");return i.includes(s)?o("code",{children:i}):o(p,{children:[o(ct,{of:s})," ",
o("span",{class:"soft",children:["(",i,")"]})]})})}),Un=({of:e})=>o(p,{children:e.trim().split(/\n{2,}/).map(t=>{if(/^(```|\||    )/.
test(t))return o("pre",{children:t.replace(/^```.*\n?/gm,"")});let[n,...s]=t.split(/^\d+\. /m);return o(p,{children:[n&&
o("p",{children:o(ct,{of:n})}),s.length>0&&o("ol",{class:"steps",children:s.map(r=>o("li",{children:o(ct,{of:r})}))})]})})});
function Hn({params:{alert:e=""}}){return o(S,{of:y(t=>me("runbooks.md",void 0,t)),children:t=>{let[n,...s]=t.replace(/^# .*/,
"").split(/^## /m),r=s.map(a=>/(.*)\n([^]*)/.exec(a)),i=r.filter(([,a])=>a.toLowerCase()===e.toLowerCase());return o(p,{
children:[(i.length?i:r).map(([,a,c])=>o(b,{title:a,children:o(Un,{of:c})})),o(b,{title:"For every alert",tools:o("a",{href:J(
"runbook"),children:"All runbooks"}),children:o(Un,{of:n})})]})}})}function Zo({ended:e,readLocally:t}){let n=y(i=>oe(i),[],K).data,s=n&&D(n);if(Q(()=>{s?.leader_id&&e()},[s]),!n||s?.leader_id)
return null;if(!s)return o(k,{tone:"bad",children:["No node answers. ",o(Ce,{alert:"TidemarkNodeDown"})]});let r=s.members.
filter(i=>!i.reachable).map(i=>i.node_id).join(", ");return o(k,{tone:"bad",children:["The cluster has no leader, so wri\
tes and up-to-date reads fail."," ",r&&`${s.node_id} does not reach ${r}. `,o(Ce,{alert:"TidemarkNoLeader"})," ",o("butt\
on",{onClick:t,children:["Read what ",s.node_id," has"]})]})}function Wn({quiet:e}){let[t,n]=v(!1),[s,r]=v(Ne.on);Q(()=>{
let a=()=>n(!0);return addEventListener("failed",a),()=>removeEventListener("failed",a)},[]);function i(a){Ne.on=a,r(a),
dispatchEvent(new Event("acted"))}return e?null:s?o(k,{tone:"warn",children:["Reads are local: they show what one node h\
as, and may lack acknowledged writes."," ",o("button",{onClick:()=>i(!1),children:"Read up to date"})]}):t?o(Zo,{ended:()=>n(
!1),readLocally:()=>i(!0)}):null}var Qo=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),w=e=>BigInt(e).toLocaleString("en"),z=(e,t)=>`${w(e)} ${t}${Number(
e)===1?"":"s"}`,he=e=>Number.isFinite(e)?Qo.format(e):"\u2013";function U(e){let[t,n]=[Number(e),0];for(;t>=1e3&&n<5;n++)
t/=1024;return Number.isFinite(t)?`${he(t)} ${["B","KiB","MiB","GiB","TiB","PiB"][n]}`:"\u2013"}function E(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${he(t/s[0])} ${s[1]}`:`${he(Math.round(t*1e5)/100)} ms`}var Xo={s:1,m:60,h:3600,d:86400,
w:7*86400,y:365*86400},He=e=>e.replace(/\s/g,"").replace(/^[\d.]+$/,"$&h");function lt(e){let t=0;if(He(e).replace(/(\d*\.?\d+)([smhdwy])/g,
(s,r,i)=>(t+=Number(r)*Xo[i],"")))throw new Error(`${e} is not a number of hours, or a duration such as 30d`);return`${Math.
round(t)}s`}var ge=e=>Array.from(atob(e),t=>t.charCodeAt(0).toString(16).padStart(2,"0")).join("");function M(...e){let t=n=>/^[\w@%+=:,./-]+$/.
test(n)?n:`'${n.replaceAll("'","'\\''")}'`;return["tidemark",...e.filter(n=>typeof n=="string").map(t)].join(" ")}var Et={Subject:e=>e.subject,Effect:e=>o(q,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>e.exact?`exactly ${e.scope}`:e.scope||"everywhere"};function es(e,t,n,s){let r=e.scope.split("{sub}").join(
t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==s&&
!i)return!1;let a=s==="_audit/admin";return e.verbs.includes(n)&&(e.deny||!a)||n==="inspect"&&e.deny&&e.verbs.includes("\
read")?!0:e.verbs.includes("admin")||a&&e.verbs.includes("audit")}async function ts(e,t){let n=async(i,a)=>(await g("Acc\
essService/ListAccess",{kind:i,owner:a,page_size:1e3},t)).records,s=(await n("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(i=>"\
role:"+i.role_assignment.role);return(await Promise.all([e,"role:everyone",...s].map(i=>n("ACCESS_KIND_GRANTS",i)))).flat().
map(i=>i.grant)}function ns({principal:e,verb:t="read",timeline:n=""}){let[s,{caller:r}]=[te("admin"),re(ne)],i=e??r.principal,
a=y(async c=>({can:(await g("AccessService/Can",{principal:e,timeline:n},c)).verbs.includes(t),grants:s&&!i.startsWith("\
_")?await ts(i,c):void 0}),[e,t,n]);return o(S,{of:a,children:({can:c,grants:d})=>o(p,{children:[o(k,{tone:c?"good":"war\
n",children:[c?"Yes":"No",": ",i," ",c?"has":"lacks"," ",t," on ",n||"the cluster","."]}),d?o(N,{name:"Reasons",rows:d.filter(
u=>es(u,i,t,n)),columns:Et,empty:"No grant applies."}):o("p",{class:"soft",children:"Only an admin sees the grants behin\
d this."}),o("p",{class:"soft",children:"Everything is denied unless a grant allows it. A grant that denies wins, even o\
ver admin."}),o("pre",{children:M("can",t,n||!1,e&&`--principal=${e}`)})]})})}var zn=({params:e})=>o(b,{title:"Who may d\
o what, and why",children:[o(W,{fields:{principal:{label:"Can principal",hint:"you"},verb:{label:"do verb",hint:"read",required:!0},
timeline:{label:"on timeline",hint:"the whole cluster"}},values:e,button:"Ask",send:t=>I("access",t)}),e.verb&&o(ns,{...e})]});async function ut(e,t){let{unconfirmed_members:n}=await g("AccessService/ChangeAccess",e,t);return n.length?`It is in fo\
rce, but not yet on ${n.join(", ")}.`:"It is in force on all members."}function dt(e){let{token:t,buttons:n}=H(),s=y(r=>g(
"AccessService/ListAccess",{kind:e.kind,page_size:B,page_token:t},r),[t]);return o(b,{title:e.title,tools:e.tools,children:[
o(S,{of:s,children:({records:r})=>o(N,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),n(s.data?.next_page_token)]})}
var Gn=e=>(e.verbs??"").split(/[\s,]+/).filter(Boolean),os=o(O,{title:"Grant verbs",effect:"The subject is a principal, \
or role:NAME. For the whole cluster use the command line.",fields:{subject:{label:"Subject",required:!0},verbs:{label:"V\
erbs",hint:"read,tail",required:!0},scope:{label:"Scope",hint:"conv/",required:!0}},command:e=>M("grant",e.subject||"SUB\
JECT",Gn(e).join()||"VERBS",e.scope||"SCOPE"),run:(e,t)=>ut({grant:{subject:t.subject,verbs:Gn(t),scope:t.scope}},e)}),ss=e=>o(
O,{label:"Revoke",title:`Revoke ${e.verbs.join(", ")} of ${e.subject}`,effect:e.deny?"What other grants allow is then al\
lowed again.":"Streams that depend on it end.",command:()=>M("revoke",e.subject,e.verbs.join(),e.scope||"--everywhere",e.
exact&&"--exact",e.deny&&"--deny"),run:t=>ut({revoke:e},t)}),rs=o(O,{title:"Create a key",effect:"This page makes the ke\
y, and shows it once. The cluster gets only its hash.",fields:{name:{label:"Name",required:!0},principal:{label:"Princip\
al",required:!0},hours:{label:"Lifetime in hours",hint:"2160, or 90d",required:!0}},command:e=>M("key","create",e.name||
"NAME",`--principal=${e.principal||"PRINCIPAL"}`,`--lifetime=${He(e.hours||"DURATION")}`),run:async(e,{name:t,principal:n,
hours:s})=>{if(!isSecureContext)throw new Error("the browser computes hashes only with https, or on localhost");let[r,i]=[
"tmk_"+Re(),lt(s)],a={name:t,principal:n,lifetime:i,hash:pe(await Mt(r))};return`${await ut({create_key:a},e)} The key i\
s ${r}`}}),is=({params:e})=>o(p,{children:[o(zn,{params:e}),te("admin")?o(p,{children:[o(dt,{title:"Grants",kind:"ACCESS\
_KIND_GRANTS",field:"grant",tools:os,columns:{...Et,Actions:ss}}),o(dt,{title:"Keys",kind:"ACCESS_KIND_KEYS",field:"key",
tools:rs,columns:{Name:t=>t.name,Principal:t=>t.principal,Issued:t=>o(P,{of:t.issued_at}),Expires:t=>t.expires_at?o(P,{of:t.
expires_at}):"never",Actions:({name:t})=>o(O,{label:"Revoke",title:`Revoke the key ${t}`,effect:"It stops working, and i\
ts streams end.",command:()=>M("key","revoke",t),run:n=>ut({revoke_key:t},n)})}}),o("div",{class:"columns",children:[o(dt,
{title:"Roles",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignment",columns:{Principal:t=>t.principal,Role:t=>t.role}}),
o(dt,{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",field:"revocation",columns:{Principal:t=>t.principal,"I\
ssued up to":t=>o(P,{of:t.not_before})}})]})]}):o("p",{class:"soft",children:"The lists of keys and grants need the verb\
 admin."})]}),Vn=({params:e})=>re(ne).caller.method!=="anonymous"?o(is,{params:e}):o(b,{title:"You have not signed in",children:[
o("p",{children:["Keys and grants need a cluster with certificates, and a principal. See ",o("code",{children:"docs/secu\
rity.md"}),"."]}),o("div",{children:o("button",{onClick:()=>dispatchEvent(new Event("refused")),children:"Sign in"})})]});var We=class{#e;constructor(t){this.#e=Array.from(t,n=>n.charCodeAt(0))}raw(t){for(let n of t)this.#e.push(n);return this}fixed(t,n){
let s=atob(t??"");for(let r=0;r<n;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let n=BigInt(t);return this.u32(Number(BigInt.asUintN(32,n>>32n))).u32(Number(BigInt.asUintN(
32,n)))}text(t=""){let n=fe(t);return this.u32(n.length).raw(n)}async hash(t){return pe((await Kn(new Uint8Array(this.#e))).
subarray(0,t))}};async function Kn(e){let t=globalThis.process?.getBuiltinModule?.("node:crypto");return t?.hash?t.hash(
"sha256",e,"buffer"):new Uint8Array(await crypto.subtle.digest("SHA-256",e))}var Jn=e=>new We(`tidemark timeline 1
`).raw(fe(e)).hash(16);async function as(e){if(e.revision)return e.revision.original_content_hash??"";let t=Object.entries(
e.attributes??{}).sort(([s],[r])=>rt(s,r)),n=new We(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)n.text(s).text(r);return e.client_time?n.raw([1]).u64(Be(e.
client_time)):n.raw([0]),n.raw(await Kn(st(e.payload))).hash(32)}async function cs(e,t){let{source:n,revises:s}=t;if(!n&&
s?.compacted)return t.digest??"";let r=new We(`tidemark ${n?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?Be(t.server_time):1n<<63n).text(t.message_id),n?r.text(n.timeline).
u64(n.seq_id).fixed(n.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await as(
t),32).raw([0]),r.hash(16)}async function Yn(e,t){let n=await cs(e,t).catch(()=>"");return!!n&&n===t.digest}var qt=2e3;function Pe(e){let{data:t}=y(s=>g("AccessService/Can",{timeline:e.timeline},s),[e.timeline]),n=t?t.verbs.includes(
e.verb):Ne.on;return e.on||n?o(Y,{on:e.on,set:e.set,children:"Show payloads"}):t?o("span",{class:"soft",children:["Paylo\
ads need the verb ",e.verb,"."]}):null}function Lt(e){try{return new TextDecoder("utf-8",{fatal:!0}).decode(st(e))}catch{
return}}function ls({of:e}){let[t,n]=[Lt(e),U(Mn(e))],s=i=>i.length>qt?`${i.slice(0,qt)}\u2026 (${n})`:i;if(t!==void 0)return o(
"div",{class:"payload",children:s(t)});let r=ge(e.slice(0,2*qt));return o("details",{children:[o("summary",{children:["B\
inary, ",n]}),o("pre",{children:s(r.replace(/.{8}/g,"$& "))})]})}var mt=e=>Object.entries(e).map(([t,n])=>`${t}=${n}`).join(
`
`);function ds({of:{timeline:e,source:t,revision:n,revises:s}}){let r=s?.compacted?"compacted":s?.superseded?"superseded":
s?.gone&&"trimmed";return o(p,{children:[t&&o("div",{children:t.gone?`From ${t.timeline} #${t.seq_id}, which was trimmed\
 or deleted`:o(p,{children:["From ",o(ee,{timeline:t.timeline,seq:t.seq_id,children:[t.timeline," #",t.seq_id]})]})}),s&&
!s.compacted&&o("div",{children:[s.redacted?"Redacts ":"Edits ",o(ee,{timeline:t?.timeline??e,seq:s.seq_id})]}),r&&o(q,{
children:r}),n&&o(q,{tone:"warn",children:n.redacted?"redacted":`revision ${n.revision}`})]})}var us=({source:e,revision:t,
revises:n})=>e?.gone||t?.redacted||n?.redacted||n?.superseded||n?.gone,Ae=({of:e,shown:t})=>o(p,{children:[o(ds,{of:e}),
t?o(p,{children:[o(ls,{of:e.payload}),o("div",{class:"payload soft",children:mt(e.attributes)})]}):!us(e)&&o("div",{class:"\
soft",children:"masked"})]});var ft="_audit/admin",pt=async(e,t,n)=>await g("TimelineService/Read",{timeline:ft,limit:t,...e?{before_seq_id:e}:{newest:!0}},
n).catch(ot(404))??null,Ot=o("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."});function It(e){let[t,n]=[Lt(e.payload)??"",`: ${e.attributes.outcome}`];return t.endsWith(n)?t.slice(0,-n.length):
t}var ze={SeqId:e=>e.seq_id,Time:e=>o(P,{of:e.server_time}),Who:e=>o(p,{children:[e.sender,o("br",{}),o("small",{class:"\
soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>o(q,{tone:e===
"done"?"good":e==="begun"?"":"warn",children:e}),Detail:It};async function Zn(e,t){if(!isSecureContext)throw new Error("\
Not verified: the browser computes hashes only with https, or on localhost");for(let n of t.messages){if(n.revision||n.revises||
n.source||!await Yn(e,n))throw new Error(`The digest chain is broken at #${n.seq_id}`);e=n.digest}return e}function ms(){
let[e,t]=v(""),n=y(async s=>{let r=(await g("TimelineService/GetTimeline",{timeline:ft},s)).timeline,i=r.first_seq_id===
"1"?await Jn(ft):r.trimmed_digest;for(let a=Number(r.first_seq_id),c=Number(r.last_seq_id);a<=c;){let d=Math.min(1e3,c-a+
1),u=await g("TimelineService/Read",{timeline:ft,from_seq_id:String(a),limit:d},s);i=await Zn(i,u),a+=u.messages.length||
d,t(`Verified up to ${w(a-1)} of ${w(c)}.`),await Ie(a<=c?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return o(p,{children:[!n.data&&!n.error&&o("p",{class:"soft",children:e}),o(S,{of:n,children:s=>o(
k,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",o("c\
ode",{children:ge(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function Qn(){
let[e,t]=v(0),{token:n,buttons:s}=H(),r=y(async a=>{let c=await pt(n,B,a);return c?{...c,broken:await Zn(c.previous_digest,
c).then(()=>"",d=>d.message)}:null},[n]),i=r.data&&o("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return o(
b,{title:"Administrative acts",tools:i,children:[e>0&&o(ms,{},e),o(S,{of:r,children:a=>a?o(p,{children:[a.broken?o(k,{tone:"\
bad",children:[a.broken,"."]}):o(k,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),o(N,{name:"Acts",rows:a.messages.toReversed(),columns:ze})]}):Ot}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var Xn=500,fs=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`,_t="rpc_backup_restore_point_timestamp_seconds";function ae(e){let[,t,n,s,
r]=/^(.*?)(?:, up to index (\d+), (\d+) bytes, (?:complete as of (\S+)|may be stale))?$/s.exec(It(e));return{kind:t,index:n,
size:s,complete:r,stale:!!n&&!r}}async function Bt(e){let t;for(let[n,s]=["",0];s<Xn;s+=100){let r=await pt(n,100,e);for(let i of r?.
messages.toReversed()??[]){if(i.type==="backup"&&i.attributes.outcome==="done"&&!ae(i).stale){let{complete:a}=ae(i);return a?
{point:Date.parse(a)}:{noneSince:Date.parse(i.server_time)}}t=Date.parse(i.server_time)}if(!r?.has_more)break;n=r.first_seq_id}
return{noneSince:t}}function jt(e,t={}){let n=e.flatMap(a=>Te(a.metrics,_t)),s=Math.max(t.point??0,...n.map(a=>1e3*a));if(s)
return{point:s};let i=n.length>0&&n.length===D(e)?.members.length?Math.max(...e.map(({status:a})=>Date.parse(a?.started_at??
""))):NaN;return{noneSince:t.noneSince??(i||void 0)}}var Ft=({point:e,noneSince:t},n)=>(Date.parse(D(n)?.cluster_time??"")-
(e??t??NaN))/1e3;function Dt({of:e,nodes:t}){let n=r=>o(P,{of:new Date(r).toISOString()}),s=Ft(e,t);return e.point?o(p,{
children:[n(e.point),s>=0&&`, ${E(Math.round(s)||1)} ago`]}):o(p,{children:["not known",e.noneSince&&o(p,{children:["; n\
o complete backup since ",n(e.noneSince)]})]})}function ps(){let e=te("audit"),t=y(async s=>e?Bt(s):{}),n=y(s=>oe(s,RegExp(
_t)));return o(S,{of:n,children:s=>{let r=jt(s,t.data);return o(k,{tone:r.point?"":"warn",children:[o("strong",{children:[
"Restore point: ",o(Dt,{of:r,nodes:s}),"."]})," A restore brings back every write that was acknowledged before that mome\
nt, if the files were kept: the cluster knows only that it has sent them."]})}})}function _s(e){let t=[],n=r=>[r.attributes.
node,r.attributes.from,r.sender,ae(r).kind].join(),s=new Set;for(let r of e.filter(i=>i.type==="backup"||i.type==="resto\
re").reverse()){if(r.attributes.outcome!=="begun")s.add(n(r));else if(s.delete(n(r)))continue;t.push(r)}return t}var hs={
Time:ze.Time,Who:ze.Who,Act:e=>o(p,{children:[e.type,o("br",{}),o("small",{class:"soft",children:ae(e).kind})]}),Outcome:ze.
Outcome,Node:e=>e.attributes.node,"Log index":e=>ae(e).index&&w(ae(e).index),Size:e=>ae(e).size&&U(ae(e).size),"Complete\
 as of":e=>{let{complete:t,stale:n}=ae(e);return n?o(q,{tone:"warn",children:"may be stale"}):t&&o(P,{of:t})}};function eo(){
let{token:e,buttons:t}=H(),n=y(s=>pt(e,Xn,s),[e]);return o(p,{children:[o(ps,{}),o(b,{title:"Backups and restores",children:[
o(S,{of:n,children:s=>s?o(p,{children:[o("p",{class:"soft",children:["From #",s.first_seq_id," to #",s.last_seq_id," of \
the audit trail."]}),o(N,{name:"Backups",columns:hs,empty:"None in this part of the trail.",rows:_s(s.messages)})]}):Ot}),
t(n.data?.has_more?n.data.first_seq_id:void 0)]}),o(b,{title:"Take one",children:[o("p",{children:["A backup has every m\
essage, so only the command line takes one. See ",o("code",{children:"tidemark backup --help"}),"."]}),o("pre",{children:fs})]})]})}function gs({timeline:e,appended:t,gone_seq_id:n,trimmed_first_seq_id:s,deleted_last_seq_id:r}){return t?o(p,{children:[
"appended ",o(ee,{timeline:e,seq:t.seq_id})]}):n?`appended #${n}, which is gone`:s?`trimmed before #${s}`:`deleted up to\
 #${r}`}async function bs(e,t,n){let s=n&&!n.more?{position:n.position}:{now:!0},r=await nt("/v1/changes",{...e,...s},t);
return{changes:[...r.changes.toReversed(),...n?.changes??[]].slice(0,B),position:r.position,more:"position"in s&&!r.caught_up}}
async function ys(e,t,n){let s=await nt("/v1/changes",{...e,position:t||void 0},n),[r,i]=[s.changes.slice(0,B),s.changes.
length>B];return{changes:r,position:i?r.at(-1).position:s.position,more:i||!s.caught_up}}function to({params:{prefix:e}}){
let[[t,n],[s,r]]=[v(!0),v(!1)],{token:i,buttons:a}=H(e,t),c={prefix:e,without_content:!s},d=y((m,_)=>t?bs(c,m,_):ys(c,i,
m),[c,t,i],t?K:0);return o(p,{children:[o(W,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:m=>I(
"changes",m)}),o(b,{title:t?"From now on, newest first":"From the oldest that is kept",tools:o(p,{children:[o(Y,{on:t,set:n,
children:"Live"}),o(Pe,{verb:"changes",timeline:e,on:s,set:r})]}),children:[o(S,{of:d,children:({changes:m,more:_})=>o(p,
{children:[t&&_&&o(k,{tone:"warn",children:"Changes come faster than this page takes them. It skips some."}),o(N,{name:"\
Changes",rows:m,id:f=>f.position,empty:"No change yet.",columns:{Timeline:f=>o(X,{id:f.timeline}),Change:gs,Time:f=>f.appended&&
o(P,{of:f.appended.server_time}),Sender:f=>f.appended?.sender,Content:f=>f.appended&&o(Ae,{of:f.appended,shown:s})}})]})}),
!t&&a(d.data?.more?d.data.position:void 0)]})]})}var Me=e=>Number(e.uptime_millis);function ws(e,t){let[n,s]=[(Me(t)-Me(e))/1e3,[...t.bucket_seconds,1/0]],r=(i,a)=>Math.
max(0,Number(a)-Number(i));return t.stages.map(({stage:i,messages:a,buckets:c},d)=>{let u=e.stages[d];return{gateway:t.gateway,
stage:i,messages:a,seconds:n,rate:r(u.messages,a)/n,buckets:s.map((m,_)=>[m,r(u.buckets[_],c[_])])}})}function vs(e){let t=ue(
[]);return t.current=e.map(n=>[...(t.current.find(s=>s[0].gateway===n.gateway)??[]).filter(s=>Me(s)<Me(n)&&Me(s)>Me(n)-Ue),
n]),t.current.flatMap(n=>ws(n[0],n.at(-1)))}function no({of:e}){let t=vs(e.figures),n=r=>e.figures.find(i=>i.gateway===r),
s=r=>r===void 0?"\u2013":w(r);return o(p,{children:[o(b,{title:"Gateways",children:o(N,{name:"Gateways",rows:e.gateways,
empty:"No gateway is attached.",columns:{Gateway:r=>r,State:r=>e.silent_gateways.includes(r)?o(q,{tone:"bad",children:"s\
ilent"}):o(q,{tone:"good",children:"answers"}),Sessions:r=>s(n(r)?.sessions),Slow:r=>s(n(r)?.slow_sessions),Up:r=>E(Number(
n(r)?.uptime_millis)/1e3)}})}),t.length>0&&o(b,{title:"Delivery",children:[o(N,{name:"Delivery",rows:t,columns:{Gateway:r=>r.
gateway,Stage:r=>r.stage,"Since its start":r=>w(r.messages),"A second":r=>he(r.rate),p50:r=>E(it(.5,r.buckets)),p99:r=>E(
it(.99,r.buckets)),Over:r=>E(r.seconds||NaN)}}),o("small",{class:"soft",children:"A message counts for each session. Tim\
es run from its append. Rates and times are of all sessions, since you opened this page, and five minutes at most."})]})]})}var ht=e=>`${e.user}#${e.device}`;function Ss({of:e}){let t=y(async n=>{let{sessions:s}=await g("SessionService/ListSess\
ions",{user:e.user,limit:1e3},n),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.all(r.map(async i=>{
let a=await g("TimelineService/GetTimeline",{timeline:i.timeline,without_content:!0},n).catch(ot(403,404));return{...i,head:a?.
timeline.last_seq_id}}))},[ht(e)]);return o(b,{title:`Position of ${ht(e)}`,children:o(S,{of:t,children:n=>o(N,{name:"Po\
sitions",rows:n,empty:"It follows no timeline.",columns:{Timeline:s=>o(X,{id:s.timeline}),"Pushed up to":s=>w(s.last_seq_id),
Head:s=>s.head?w(s.head):"empty, or not yours to see",Behind:s=>s.head&&w(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}var ks=({
of:{user:e,device:t}})=>o(O,{verb:"admin",label:"Close",title:`Close the session of ${e}#${t}`,effect:"The device loses \
nothing, and may connect again. To keep it out, revoke its credentials.",command:()=>M("session","close",e,t),run:async n=>(await g(
"SessionService/CloseSession",{user:e,device:t},n)).found?"Its gateway was told to close it.":"The leader knows no such \
session."});function oo({params:e}){let{user:t,timeline:n}=e,[[s,r],[i,a]]=[v(!1),v()],{token:c,buttons:d}=H(t,n,s),u={user:t,
timelines:n?[n]:[],slow_only:s,limit:B,with_figures:!0,...JSON.parse(c||"{}")},m=y(l=>g("SessionService/ListSessions",u,
l),[u],K),_=m.data?.truncated?m.data.sessions.at(-1):void 0,f=ue(void 0);return f.current=m.data??f.current,o(p,{children:[
f.current&&o(no,{of:f.current}),i&&o(Ss,{of:i}),o(b,{title:"Sessions",tools:o(Y,{on:s,set:r,children:"Slow ones only"}),
children:[o(W,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"List",send:l=>I("device\
s",l)}),o(S,{of:m,children:({sessions:l})=>o(N,{name:"Sessions",rows:l,id:ht,columns:{User:h=>h.user,Device:h=>h.device,
Gateway:h=>`${h.gateway}, by ${h.transport}`,App:h=>h.app_version,Age:h=>E(Number(h.age_millis)/1e3),Unsent:h=>o(p,{children:[
U(h.unsent_bytes)," ",h.slow&&o(q,{tone:"warn",children:"slow"})]}),Actions:h=>o("div",{class:"row",children:[o("button",
{"aria-label":`Position of ${ht(h)}`,onClick:()=>a(h),children:"Position"}),o(ks,{of:h})]})}})}),d(_&&JSON.stringify({after_user:_.
user,after_device:_.device}))]})]})}var xs=65536,Ts=16384;async function so(e,t){let n=Re(),s=(i,a=e,c=t)=>Promise.all(a.map(d=>g("ClusterService/Audit",{audit_id:n,
...i},c,d.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,c,d,u]=["",xs,0,0];for(;;){
let m=await s({part:{after_key:a,max_records:c}}),_=m[0];if(m.every(f=>f.digest===_.digest&&f.records===_.records&&f.more===
_.more)){if([a,d,u]=[_.last_key,d+Number(_.records),u+Number(_.bytes)],!_.more)break}else if(c>1)c/=2;else{let f=m.map((l,h)=>`${e[h].
name} has ${l.last_is||"nothing"}`);throw new Error(`the nodes differ: ${f.join("; ")}. See the runbook TidemarkNodesDif\
fer`)}}return`No difference: ${z(e.length,"node")} with the same ${z(d,"record")} (${U(u)}) at log index ${w(i)}.`}try{for(let i=256;;i*=
4){let a=(await s({end:!0})).map(c=>Number(c.applied_index));try{return await r(String(Math.max(...a)+i))}catch(c){if(!(c instanceof
G)||![400,409].includes(c.status)||i>=Ts)throw c}}}finally{await s({end:!0},e,new AbortController().signal).catch(()=>{})}}var Cs={id:{label:"Id of the new node",required:!0},dir:{label:"Its empty data directory",required:!0},client:{label:"Cl\
ient address",required:!0},raft:{label:"Raft address",required:!0},http:{label:"HTTP address",required:!0}},ro=e=>e.replace(
/:\d*$/,"");function As({raft_address:e},t){let n=r=>`${ro(e)}:${Number(e.split(":").at(-1))+r}`,s=t.length+1;for(;t.some(
r=>r.node_id===`n${s}`);)s++;return{id:`n${s}`,dir:"/var/lib/tidemark",client:n(-1),raft:e,http:n(1)}}function Ns(e,t,n,s){
let[r,i]=[s.id??"",t.filter(d=>d.reachable).map(d=>d.client_address)],a=new Set([s.client,s.http].map((d="")=>`--host=${ro(
d).replace(/[[\]]/g,"")}`)),c=[`--tls-cert=certs/node-${r}.crt`,`--tls-key=certs/node-${r}.key`,"--tls-ca=certs/ca.crt",
"--tls-crl=certs/ca.crl"];return[M("member","remove",e.node_id),"# Then you run, with the other settings of your nodes:",
...n?[M("cert","node",r,...a)]:[],M("serve",`--node-id=${r}`,`--data-dir=${s.dir}`,`--listen=${s.client}`,`--raft-listen\
=${s.raft}`,`--http-listen=${s.http}`,...n?c:[],`--join=${i}`)].join(`
`)}async function Rs(e,t,n){for(;;await Ie(K,t)){let s=D(await oe(t))?.members??[],r=s.find(i=>i.node_id===e);if(r?.reachable&&
_e(r))return`${e} has joined, has caught up, and votes. The members are ${s.map(i=>i.node_id).join(", ")}.`;n(s.length?r?
r.reachable?`${e} has joined, and catches up. Its lag is ${w(r.lag)}.`:`${e} has joined, but the members do not reach it\
 at ${r.raft_address}.`:`Start ${e} now. Waiting for it to join.`:"No node answers.")}}function io({member:e,members:t}){
let[n,s]=[e.node_id,re(ne).caller.method!=="anonymous"];return o(O,{final:!0,label:"Replace",title:`Replace ${n}`,fields:Cs,
values:As(e,t),effect:`This removes ${n} for good: its data directory can never come back. If it is only stopped, start \
it
        instead. You then start the new node, and this dialog watches it until it votes.`,command:r=>Ns(e,t,s,r),run:async(r,{
id:i},a)=>{if(t.some(c=>c.node_id===i&&c!==e))throw new Error(`${i} is a member already`);return await g("ClusterService\
/RemoveMember",{node_id:n},r),`${n} is removed. ${await Rs(i,r,c=>a(`${n} is removed. ${c}`))}`}})}var Ut={Member:e=>o("strong",{children:e.node_id}),Role:e=>e.leader?"leader":_e(e)?"voter":"non-voter",State:e=>e.reachable?
e.stalled?o(q,{tone:"bad",children:"stalled"}):e.drained?o(q,{tone:"warn",children:"drained"}):o(q,{tone:"good",children:"\
reachable"}):o(q,{tone:"bad",children:"unreachable"}),Applied:e=>e.reachable&&w(e.applied_index),Lag:e=>e.reachable&&w(e.
lag),Clock:e=>e.reachable&&e.clock_error&&`${E(e.clock_offset)} \xB1 ${E(e.clock_error)}`},Ht=({of:e})=>o(p,{children:e.
members.filter(t=>!t.reachable).map(t=>{let n=(Date.parse(e.cluster_time??"")-Date.parse(t.last_heard_at??""))/1e3;return o(
k,{tone:"warn",children:[t.last_heard_at?o(p,{children:[t.node_id," was last heard at ",o(P,{of:t.last_heard_at}),", ",E(
Math.round(n))," ago."]}):`${e.node_id} does not know when ${t.node_id} was last up.`,t.unreachable_reason&&` ${e.node_id}\
 reports: ${t.unreachable_reason}.`," ","If it is only stopped or rebooting, start it: it catches up by itself. Replace \
it only if its disk is lost. ",o(Ce,{alert:"TidemarkMemberUnreachable"})]})})}),$s=async(e,t)=>`${(await g("ClusterServi\
ce/TransferLeadership",{node_id:e},t)).leader_id} leads now.`;async function Ps(e,t){let{members:n}=await g("ClusterServ\
ice/RemoveMember",{node_id:e},t);return`${e} is removed. The members are ${n.map(s=>s.node_id).join(", ")}.`}async function Ms(e,t,n){
let{streams:s}=await g("ClusterService/Drain",{node_id:e},n,t.path);return`${e} is drained, and has sent ${z(s,"stream")}\
 to other nodes. You can stop it now.`}function Es({member:e,members:t,node:n}){let s=e.node_id,r=n?"":" This page does \
not reach it.";return o("div",{class:"row",children:[!_e(e)&&o(O,{label:"Promote",title:`Promote ${s}`,effect:"It gets a\
 vote. It must have caught up.",command:()=>M("member","promote",s),run:i=>g("ClusterService/PromoteMember",{node_id:s},
i).then(()=>`${s} votes now.`)}),_e(e)&&e.reachable&&!e.leader&&!e.drained&&o(O,{label:"Hand over",title:`Make ${s} the \
leader`,effect:"Writes pause for a moment.",command:()=>M("leader","transfer",s),run:i=>$s(s,i)}),e.reachable&&!e.drained&&
o(O,{label:"Drain",title:`Prepare ${s} for a stop`,command:()=>M("member","drain",s),effect:"It gives up leadership, is \
not ready, and sends its clients away. It keeps its vote."+r,run:n&&(i=>Ms(s,n,i))}),e.drained&&o(O,{label:"Resume",title:`\
Let ${s} serve again`,command:()=>M("member","resume",s),effect:"It is ready again, and takes clients."+r,run:n&&(i=>g("\
ClusterService/Drain",{node_id:s,resume:!0},i,n.path).then(()=>`${s} serves again.`))}),e.reachable&&o(O,{label:"Snapsho\
t",title:`Take a snapshot of ${s}`,effect:"It makes its state durable, and shortens its log."+r,command:()=>M("snapshot",
"--endpoints",e.client_address),run:n&&(async i=>{let{index:a}=await g("ClusterService/TakeSnapshot",{},i,n.path);return`${s}\
 has a snapshot at log index ${w(a)}.`})}),!e.reachable&&_e(e)&&o(io,{member:e,members:t}),o(O,{final:!0,label:"Remove",
title:`Remove ${s} for good`,effect:"Its data directory can never come back.",command:()=>M("member","remove",s),run:i=>Ps(
s,i)})]})}var qs=()=>o(O,{verb:"member",title:"Add a member",effect:"It gets no vote yet. A node that is started with --\
join needs none of this.",fields:{id:{label:"Node id",required:!0},raft:{label:"Raft address",required:!0}},command:e=>M(
"member","add",e.id||"NODE-ID",e.raft||"HOST:PORT"),run:(e,t)=>g("ClusterService/AddMember",{node_id:t.id,raft_address:t.
raft},e).then(()=>`${t.id} is a member without a vote. Promote it when it has caught up.`)});function Ls({members:e,nodes:t}){
let n=e.filter((s,r)=>!t[r]).map(s=>s.node_id).join(", ");return o(O,{verb:"audit",title:"Compare all members",command:()=>M(
"audit","--state"),effect:n?`This page does not reach ${n}. Use the command, or tidemark console with all nodes.`:"Each \
member reads all its data at one log index. Clients can write meanwhile.",run:n?void 0:s=>so(t,s)})}function ao(){let e=te(
"member");return o(S,{of:y(t=>oe(t),[],K),children:t=>{let n=D(t);if(!n)return o(k,{tone:"bad",children:["No node answer\
s: ",t[0].error,". Trying again."]});let{members:s}=n,r=c=>t.find(d=>d.status?.node_id===c.node_id),i=s.filter(_e),a=i.filter(
c=>c.reachable).length-(Math.floor(i.length/2)+1);return o(p,{children:[o(k,{tone:a>0?"good":a?"bad":"warn",children:a>0?
`The cluster survives the loss of ${a} of its ${i.length} voters.`:a?"A majority of the voters is not reachable.":"The n\
ext loss of a voter stops all writes."}),o(b,{title:"Configuration",tools:o(p,{children:[o(qs,{}),o(Ls,{members:s,nodes:s.
map(r)})]}),children:[o(N,{name:"Members",rows:s,id:c=>c.node_id,columns:{...Ut,Raft:c=>c.raft_address,...e&&{Actions:c=>o(
Es,{member:c,members:s,node:r(c)})}}}),o(Ht,{of:n}),!e&&o("p",{class:"soft",children:"Changing members needs the verb me\
mber."})]})]})}})}function Ee(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return o("li",{class:t,children:[
o("h3",{children:e.name}),o("strong",{children:e.figure??w(e.has)+(e.of===void 0?"":` of ${w(e.of)}`)}),o("ul",{children:e.
children})]})}function Os({of:e}){let[t,n]=[e.message,te("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>o("li",{children:i.reader}));return o("ol",{class:"way",children:[o(Ee,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":w(e.log_index),children:o("li",{children:"committed"})}),o(Ee,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>o("li",{children:[r.node_id," ",o(q,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),o(
Ee,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>o("li",{children:a?`${r}, trimm\
ed`:o(ee,{timeline:r,seq:i,children:[r," #",i]})}))}),o(Ee,{name:"Pushed to",has:e.pushed_to.length,figure:n?void 0:"not\
 known",children:[e.pushed_to.map(r=>o("li",{children:[r.user,"#",r.device," ",o("span",{class:"soft",children:["at ",r.
gateway]})]})),o("li",{class:"soft",children:n?"of the sessions that are open":"needs the verb audit"})]}),o(Ee,{name:"S\
tored by",has:e.delivered_count,of:e.cursor_count,children:s(!1)}),o(Ee,{name:"Read by",has:e.read_count,of:e.cursor_count,
children:s(!0)})]})}function Is({of:{timeline:e,seq_id:t}}){return o(S,{of:y(n=>g("TimelineService/Get",{timeline:e,seq_id:t},
n)),children:({message:n})=>o(p,{children:[o(Ae,{of:n,shown:!0}),o("small",{children:["Digest ",o("code",{children:ge(n.
digest)})]})]})})}function Bs({of:{log_index:e,message:t}}){let[n,s]=[Date.parse(t.server_time),o("code",{children:["tid\
emark.log_index=",e]})],r=A.trace_url.replaceAll("{log_index}",e).replaceAll("{from}",String(n-6e4)).replaceAll("{to}",String(
n+6e4));return o(p,{children:["If it was traced: ",r?o("a",{href:r,target:"_blank",rel:"noreferrer",children:s}):s]})}function js({
timeline:e,seq:t,id:n}){let[[s,r],[i,a]]=[v(!1),v(0)],c=y(d=>g("TimelineService/Explain",{timeline:e,seq_id:t,message_id:n,
max_items:B,without_content:!0},d),[i]);return o(S,{of:c,children:d=>{let u=d.message,m=u.revision&&u.revision.seq_id!==
"0"?u.revision:void 0;return o(p,{children:[o(b,{title:"Its way",tools:o("button",{onClick:()=>a(i+1),children:"Ask agai\
n"}),children:[o(Os,{of:d}),d.truncated&&o(k,{children:["All are counted, but at most ",B," inboxes and readers are name\
d."]}),o("small",{class:"soft",children:"Stored and read go by the cursors of this timeline. An inbox has its own."})]}),
o(b,{title:"The message",tools:o(Pe,{verb:"read",timeline:e,on:s,set:r}),children:o(xe,{of:{Timeline:o(X,{id:u.timeline}),
SeqId:u.seq_id,"Message id":u.message_id,Sender:u.sender,Type:u.type,Content:s?o(Is,{of:u}):o(Ae,{of:u,shown:!1}),"Clien\
t time":u.client_time&&o(P,{of:u.client_time}),"Server time":o(P,{of:u.server_time}),"Last revision":m&&o(p,{children:[o(
ee,{timeline:u.source?.timeline??u.timeline,seq:m.seq_id}),", ",o(P,{of:m.time})]}),Trace:d.log_index!=="0"&&o(Bs,{of:d}),
Command:o("code",{children:M("explain",u.timeline,"--seq",u.seq_id)})}})})]})}})}var co=({params:e})=>o(p,{children:[o(W,
{fields:{timeline:{label:"Timeline",required:!0},seq:{label:"SeqId"},id:{label:"or message id"}},values:e,button:"Explai\
n",send:t=>I("message",t)}),e.timeline?o(js,{...e},JSON.stringify(e)):o("p",{class:"soft",children:"Name a message to se\
e its way from the log to the devices."})]});var be=e=>e.at(-1).nodes,ce=e=>t=>be(t).filter(n=>e(s=>Fe(n.metrics,s),n)).map(n=>n.name),gt=e=>t=>be(t).filter((n,s)=>at(
t,s).some(e)).map(n=>n.name),lo=e=>t=>be(t).filter((n,s)=>e(t.map(r=>r.nodes[s]))).map(n=>n.name),uo=e=>be(e).some(({status:t})=>t?.
leader_id),Wt=e=>1-e("disk_free_bytes")/e("disk_size_bytes"),Fs=e=>be(e).flatMap(t=>t.status?.members??[]).filter(t=>!t.
reachable).map(t=>t.node_id),Ds=e=>t=>(D(be(t))?.members??[]).filter(e).map(n=>n.node_id),Us=[["TidemarkNodeDown","criti\
cal","A node does not answer.",ce((e,t)=>!t.status)],["TidemarkMemberUnreachable","critical","A member is not reached by\
 another one.",Fs],["TidemarkNoLeader","critical","The cluster has no leader, and takes no writes.",e=>D(be(e))&&!uo(e)?
["cluster"]:[]],["TidemarkStandstill","critical","A node has work, and makes no progress.",lo(e=>e.some(t=>Te(t.metrics,
"raft_standstill_seconds").some(n=>n>5)))],["TidemarkDiskAlmostFull","critical","A disk is more than 90 % full, or close\
 to the reserve of its node.",ce(e=>Wt(e)>.9||e("disk_free_bytes")<4*e("disk_reserve_bytes"))],["TidemarkNodeRestarts","\
warning","A node ends and starts again and again.",lo(e=>new Set(e.flatMap(t=>t.status?.started_at??[])).size-1>2)],["Ti\
demarkLeaderChanges","warning","The leader changes again and again.",gt(e=>$e(e,"raft_leader_changes_total")>12)],["Tide\
markFollowerLags","warning","A node is more than ten seconds behind the leader.",e=>uo(e)?ce(t=>t("raft_staleness_second\
s")>10)(e):[]],["TidemarkFsyncSlow","warning","One in a hundred syncs of the log takes more than 100 ms.",gt(e=>De([e],"\
raft_log_append_seconds")>.1)],["TidemarkDiskFilling","warning","A disk is more than 80 % full.",ce(e=>Wt(e)>.8&&Wt(e)<=
.9)],["TidemarkCertificateExpires","warning","The certificate of a node expires within 14 days.",ce(e=>e("tls_expiry_tim\
estamp_seconds")-Date.now()/1e3<14*86400)],["TidemarkKeysUnusable","warning","A node cannot use its new TLS files, or re\
ad the keys for tokens.",ce(e=>e("tls_files_broken")===1||e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning",
"Anybody who reaches a node can read and delete everything.",ce(e=>e("insecure")===1)],["TidemarkCallsRefused","warning",
"A node refuses calls because too much is in flight.",gt(e=>$e(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClo\
cksApart","warning","The clock of a member is more than 500 ms off.",Ds(e=>Math.abs(parseFloat(e.clock_offset??""))-parseFloat(
e.clock_error??"")>.5)],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",
ce(e=>e("raft_clock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs on\
e snapshot after the other.",gt(e=>$e(e,"raft_snapshots_installed_total")>2.5)],["TidemarkErasureOverdue","warning","Rem\
oved text is not erased from a server's files in time.",ce(e=>e("erasure_pending_seconds")>e("erasure_deadline_seconds"))],
["TidemarkCacheTooSmall","warning","A cache of the store is too small.",e=>be(e).flatMap(t=>(t.metrics?.get("store_memor\
y_short")??[]).filter(n=>n.value>.5).map(n=>`${t.name} (${n.labels.flag})`))],["TidemarkBackupTooOld","warning","No node\
 has delivered a backup for 26 hours.",(e,t)=>t>26*3600?["cluster"]:[]]],mo=["TidemarkNotScraped","TidemarkNodesDiffer",
"TidemarkComparisonTooOld"],fo=(...e)=>Us.map(([t,n,s,r])=>({name:t,severity:n,summary:s,about:[...new Set(r(...e))]})).
filter(t=>t.about.length);var Hs=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total","erasure_.*","store_memory_short",_t].join("|")})$`);async function Ws(e,t=[]){
let n=await oe(e,Hs),s=performance.now();return[...t.filter(r=>r.millis>s-Ue),{millis:s,nodes:n}]}var zs=(e,t)=>e.length?
je(e.map(n=>$e(n,t)/n.seconds)):NaN,Gs=({nodes:e})=>Math.max(...(D(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(
t.lag))),Vs=[["Appends a second",e=>zs(e,"rpc_messages_appended_total"),he],["Commit, p99",e=>De(e,"raft_commit_seconds"),
E],["Fsync, p99",e=>De(e,"raft_log_append_seconds"),E],["Largest lag, entries",(e,t)=>Gs(t),he]];function Ks(e){let[t,[n,
s]]=[e.points[0][0],e.points.at(-1)],r=Math.max(...e.points.map(([,c])=>c).filter(Number.isFinite)),i=Math.max(n-t,10*K),
a=e.points.map(([c,d],u)=>{let m=e.points[u-1],_=m&&Number.isFinite(m[1])&&c-m[0]<5*K,f=`${100-100*(n-c)/i} ${100-100*d/
(r||1)}`;return Number.isFinite(d)?`${_?"L":"M"}${f}h0`:""});return o("figure",{class:"tile",children:[o("figcaption",{children:e.
name}),o("strong",{children:e.format(s)}),o("svg",{viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",
children:o("path",{d:a.join("")})}),o("small",{class:"soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${E(Math.
ceil((n-t+1)/1e3))}`:"nothing measured yet"})]})}function Js({history:e}){let t=e.map(({nodes:n},s)=>n.flatMap((r,i)=>at(
e.slice(Math.max(0,s-1),s+1),i)));return o("div",{class:"tiles",children:Vs.map(([n,s,r])=>o(Ks,{name:n,format:r,points:e.
map((i,a)=>[i.millis,s(t[a],i)])}))})}function Ys({alerts:e,backups:t}){return o(b,{title:"Alerts that would fire",tools:o(
"a",{href:J("runbook"),children:"All runbooks"}),children:[o("div",{"aria-live":"polite",children:o(N,{name:"Alerts",rows:e,
id:n=>n.name,empty:"None.",columns:{Severity:n=>o(q,{tone:n.severity==="critical"?"bad":"warn",children:n.severity}),Alert:n=>o(
p,{children:[o("strong",{children:n.name}),o("br",{}),n.summary]}),About:n=>n.name==="TidemarkBackupTooOld"?o(p,{children:[
"Restore point: ",t]}):n.about.join(", "),Runbook:n=>o(Ce,{alert:n.name})}})}),o("small",{class:"soft",children:["Only P\
rometheus can judge ",mo.join(", "),"."]})]})}function Zs({status:e,error:t}){return e?[e.not_serving_reason,e.sparing_reason,
e.retention_held_reason,...e.warnings].filter(Boolean):[t]}var zt=(e,t)=>o(p,{children:[e,o("br",{}),o("small",{class:"s\
oft",children:t})]});function Qs({nodes:e}){let t=D(e),n=s=>r=>{let i=e.find(({status:a})=>a?.node_id===r.node_id);return i&&
s(i.status,i)};return o(b,{title:"Members",children:[o(N,{name:"Members",rows:t?.members??[],id:s=>s.node_id,empty:"Not \
known.",columns:{...Ut,Log:n(s=>zt(`${w(s.first_log_index)} to ${w(s.last_log_index)}`,s.snapshot_index==="0"?"no snapsh\
ot":`snapshot at ${w(s.snapshot_index)}`)),Data:n((s,{metrics:r})=>zt(U(s.disk_used_bytes),`${U(s.disk_free_bytes)} of ${U(
Fe(r,"disk_size_bytes"))} free`)),Certificate:n((s,{metrics:r})=>{let i=Fe(r,"tls_expiry_timestamp_seconds")-Date.now()/
1e3;return Number.isNaN(i)?"none":i<0?"expired":`${E(i)} left`}),Version:s=>s.reachable&&zt(s.version,n(r=>o("span",{title:r.
started_at,children:["up ",E(Math.round((Date.parse(r.cluster_time??"")-Date.parse(r.started_at??""))/1e3))]}))(s))}}),t&&
o(Ht,{of:t}),e.flatMap(s=>Zs(s).map(r=>o(k,{tone:"warn",children:[s.name,": ",r]})))]})}function po(){let e=te("audit"),
t=y(async n=>e?Bt(n):{},[],Ue).data;return o(S,{of:y(Ws,[],K),children:n=>{let{nodes:s}=n.at(-1),r=jt(s,t),[i,a]=[D(s),fo(
n,Ft(r,s))],c=o(Dt,{of:r,nodes:s});return o(p,{children:[o(k,{tone:i?.leader_id?a.length?"warn":"good":"bad",children:[i?
i.leader_id?`${i.leader_id} leads, in term ${i.term}.`:"The cluster has no leader.":"No node answers.",a.length>0&&` ${z(
a.length,"alert")} would fire.`]}),o(Ys,{alerts:a,backups:c}),o(Js,{history:n}),i&&i.members.length>A.nodes.length&&o("p",
{class:"soft",children:["Charts, disks and certificates are those of ",s.map(d=>d.name).join(", ")," only, and only a le\
ader measures commits. ",o("code",{children:"tidemark console"})," shows all nodes."]}),o(Qs,{nodes:s}),i&&o(b,{title:"C\
luster",children:o(xe,{of:{Id:o("code",{children:i.cluster_id}),Epoch:i.epoch,"Commit index":w(i.commit_index),Clock:o(P,
{of:i.cluster_time}),"Restore point":c}})})]})}})}function Gt(e){let t=[e.max_age&&`older than ${E(e.max_age)}`,e.max_messages!=="0"&&`beyond the newest ${w(e.max_messages)}`,
e.max_bytes!=="0"&&`beyond ${U(e.max_bytes)}`,e.acked_by_all&&"delivered to all readers",e.acked_by.length&&`delivered t\
o ${e.acked_by.join(", ")}`].filter(Boolean).join(" and ");return[t?`Trims what is ${t}.`:"Trims nothing.",e.keep_at_least!==
"0"&&`Keeps at least ${w(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes cursors that are idle for ${E(e.cursor_max_idle)}\
.`,e.compact_revisions_after&&`Compacts revisions after ${E(e.compact_revisions_after)}.`].filter(Boolean).join(" ")}async function Vt(e,t){
let n=await g("TimelineService/SetPolicy",{policy:e,dry_run:!0},t);return`It would trim ${n.truncated?"at least ":""}${z(
n.messages_trimmed,"message")} in ${w(n.timelines_trimmed)} of ${z(n.timelines_seen,"timeline")}.`}var _o={prefix:{label:"\
Prefix",hint:"conv/",required:!0},hours:{label:"Trim what is older than, in hours",hint:"720, or 30d"},messages:{label:"\
and beyond the newest so many messages"},keep:{label:"Always keep so many"}},ho=e=>({prefix:e.prefix,max_age:e.hours?lt(
e.hours):void 0,max_messages:e.messages||void 0,keep_at_least:e.keep||void 0}),go=(e,...t)=>M("policy","set",e.prefix||"\
PREFIX",!!e.hours&&`--max-age=${He(e.hours)}`,!!e.messages&&`--max-messages=${e.messages}`,!!e.keep&&`--keep-at-least=${e.
keep}`,...t),Xs=o(p,{children:[o(O,{verb:"policy",title:"Try a policy",effect:"This changes nothing.",fields:_o,command:e=>go(
e,"--dry-run"),run:async(e,t)=>Vt(ho(t),e)}),o(O,{verb:"policy",title:"Set a policy",fields:_o,command:e=>go(e),effect:"\
It replaces the whole policy of the prefix. What it trims is gone for good, so try it first.",run:async(e,t)=>{let n=ho(
t);if(!parseInt(n.max_age??"")&&!Number(t.messages))throw new Error("give an age or a number of messages");return await g(
"TimelineService/SetPolicy",{policy:n},e),"The policy is set."}})]}),bo=()=>o(b,{title:"Retention",tools:Xs,children:[o(
"p",{class:"soft",children:"The policy with the longest prefix holds, alone. You see those that you may set."}),o(S,{of:y(
e=>g("TimelineService/ListPolicies",{},e)),children:({policies:e})=>o(N,{name:"Policies",rows:e,id:t=>t.prefix,columns:{
Prefix:({prefix:t})=>o("a",{href:J("timelines",{prefix:t}),children:t||"all timelines"}),Conditions:Gt,Actions:({prefix:t})=>o(
O,{label:"Remove",title:`Remove the policy of ${t||"all timelines"}`,effect:"A policy with a shorter prefix then applies\
, and may trim more.",command:()=>M("policy","remove",t),run:n=>g("TimelineService/SetPolicy",{policy:{prefix:t}},n).then(
()=>"It is removed.")})}})})]});var Kt=e=>e.server_time?Be(e.server_time):0n,Jt=e=>`${e.timeline}\0${BigInt(e.seq_id).toString(16).padStart(16,"0")}`,yo=(e,t)=>Number(
Kt(t)-Kt(e))||rt(Jt(t),Jt(e)),er=(e,t)=>t.score-e.score||yo(e,t);function tr(e){let t=new Uint8Array([...new Uint8Array(
16),...fe(Jt(e))]),n=new DataView(t.buffer);return n.setFloat64(0,e.score),n.setBigInt64(8,Kt(e)),pe(t).replaceAll("+","\
-").replaceAll("/","_").replaceAll("=","")}function wo(e,t,n){if(e.length===1)return e[0];let s=e.flatMap(u=>u.hits).sort(
t?er:yo),r=s.slice(0,n),i=s.length>n||e.some(u=>u.next_page_token),a=e.some(u=>u.rebuilding),[c,d]=[e.map(u=>u.total),e.
map(u=>u.indexed_prefix)];return{hits:r,rebuilding:a,next_page_token:i&&r.length?tr(r.at(-1)):"",total:c.includes(void 0)?
void 0:String(c.reduce((u,m)=>u+BigInt(m),0n)),lag:a?void 0:`${Math.max(...e.map(u=>parseFloat(u.lag??"0")))}s`,indexed_prefix:d.
includes("")?"":d.join(" or ")}}var[So,vo]=[A.search_urls??[],20],nr=({found:e,shown:t})=>o(p,{children:[o(k,{tone:e.rebuilding?"warn":"",children:[e.total!==
void 0&&`${z(e.total,"hit")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${E(
e.lag)} behind.`,e.indexed_prefix&&` It has only timelines that begin with ${e.indexed_prefix}.`]}),o(N,{name:"Hits",rows:e.
hits,empty:"Nothing that you may read matches.",columns:{Timeline:n=>o(X,{id:n.timeline}),SeqId:n=>n.seq_id!=="0"&&o(ee,
{timeline:n.timeline,seq:n.seq_id}),Time:n=>o(P,{of:n.server_time}),Sender:n=>n.sender,Text:n=>t||n.seq_id==="0"?o("span",
{class:"payload",children:n.snippet.map(({text:s,match:r})=>r?o("mark",{children:s}):s)}):o("span",{class:"soft",children:"\
masked"})}})]});function or({params:e}){let[t,n]=v(!1),{token:s,buttons:r}=H(e),{query:i,prefix:a,sender:c,type:d,timelines:u,
best:m}=e,_={query:i,prefix:a,sender:c,type:d,timelines:!!u,page_size:vo,page_token:s,order:m?"SEARCH_ORDER_SCORE":"SEAR\
CH_ORDER_NEWEST"},f=y(async $=>{let x=async R=>JSON.parse(await me(R.replace(/\/$/,"")+"/tidemark.v1.SearchService/Searc\
h",_,$));return wo(await Promise.all(So.map(x)),!!m,vo)},[_]),l=($,x)=>o(Y,{on:!!e[$],set:R=>I("search",{...e,[$]:R?"1":
""}),children:x}),h=o(p,{children:[l("best","Best first"),l("timelines","Find timelines"),o(Y,{on:t,set:n,children:"Show\
 payloads"})]});return o(b,{title:"Hits",tools:h,children:[o(S,{of:f,children:$=>o(nr,{found:$,shown:t})}),r(f.data?.next_page_token)]})}
function ko({params:e}){return So.length?o(p,{children:[o(W,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},prefix:{
label:"Prefix"},sender:{label:"Sender"},type:{label:"Type"}},values:e,button:"Search",send:t=>I("search",{...e,...t})}),
Object.keys(e).length>0&&o(or,{params:e})]}):o(k,{children:["No search server is known. Start one, and give its address \
with ",o("code",{children:"--search-url"}),"."]})}var sr=1e3;async function rr({id:e,from:t,before:n},s){if(n)return{before_seq_id:n};if(!t)return{newest:!0};if(/^\d+$/.test(
t))return{from_seq_id:t};let r=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(t);if(r){
let[,c,d="00:00",u="Z"]=r;return{from_time:new Date(`${c}T${d}${u.replace(" UTC","Z")}`).toISOString()}}let i={timeline:e,
message_id:t,without_content:!0},{message:a}=await g("TimelineService/Get",i,s);return{from_seq_id:a.seq_id}}async function ir(e,t,n,s){
let r=await rr(e,s);r.from_seq_id&&BigInt(r.from_seq_id)<BigInt(t.first_seq_id)&&(r.from_seq_id=t.first_seq_id);let i={timeline:t.
timeline,limit:B,max_bytes:262144,without_content:!n};return g("TimelineService/Read",{...i,...r},s)}function ar({params:e,
page:t,head:n,shown:s}){let[r,i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],c=r>BigInt(n.first_seq_id),d=i>
0n&&i<BigInt(n.last_seq_id);return o(p,{children:[o("div",{class:"row",children:[o("button",{disabled:!e.from&&!e.before,
onClick:()=>I("timeline",{id:a}),children:"Newest"}),o("button",{disabled:!d,onClick:()=>I("timeline",{id:a,from:String(
i+1n)}),children:"Newer"}),o("button",{disabled:!c,onClick:()=>I("timeline",{id:a,before:String(r)}),children:"Older"}),
o("button",{disabled:!c,onClick:()=>I("timeline",{id:a,from:n.first_seq_id}),children:"Oldest"})]}),o(N,{name:"Messages",
rows:t.messages.toReversed(),id:u=>u.seq_id,columns:{SeqId:u=>o(ee,{timeline:n.timeline,seq:u.seq_id}),Time:u=>o(P,{of:u.
server_time}),Sender:u=>u.sender,Type:u=>u.type,Content:u=>o(Ae,{of:u,shown:s})}}),!c&&BigInt(n.first_seq_id)>1n&&o(k,{children:[
"Everything before #",n.first_seq_id," is gone: it was trimmed, deleted with an earlier timeline of this name, or left o\
ut of an import. There are no other gaps in a timeline."]})]})}function cr({timeline:e}){let[t,n]=v(),{token:s,buttons:r}=H(
t),i=y(a=>g("TimelineService/ListCursors",{timeline:e,read_at_least:t,page_size:B,page_token:s},a),[t,s]);return o(b,{title:"\
Cursors",children:[o(W,{fields:{n:{label:"Who has read up to SeqId"}},button:"Ask",send:a=>n(a.n||void 0)}),o(S,{of:i,children:({
cursors:a})=>o(N,{name:"Cursors",rows:a,empty:"Nobody.",columns:{Reader:c=>c.reader,Delivered:c=>w(c.delivered_seq_id),Read:c=>w(
c.read_seq_id),Updated:c=>o(P,{of:c.updated_at})}})}),r(i.data?.next_page_token)]})}function lr({timeline:e}){let{token:t,
buttons:n}=H(),s=y(r=>g("TimelineService/ListRecipients",{timeline:e,page_size:B,page_token:t},r),[t]);return o(b,{title:"\
Recipients",children:[o(S,{of:s,children:r=>o(p,{children:[o("p",{children:[z(r.count,"recipient"),", in version ",r.version,
" of the set."]}),o("div",{class:"row",children:r.inboxes.map(i=>o(X,{id:i}))})]})}),n(s.data?.next_page_token)]})}function dr({
timeline:e}){let[t,n]=v(!1),s=y(async r=>{let{policies:i}=await g("TimelineService/ListPolicies",{},r),a=i.findLast(({prefix:c})=>e.
startsWith(c)&&(c||e[0]!=="_"));return{policy:a,effect:a&&t?await Vt({...a,prefix:e},r):""}},[t]);return o(b,{title:"Ret\
ention",children:o(S,{of:s,children:({policy:r,effect:i})=>r?o(p,{children:[o(xe,{of:{"Policy of":r.prefix||"all timelin\
es",Conditions:Gt(r)}}),i?o(k,{children:["Of the timelines whose ids begin with ",e,": ",i]}):o("div",{children:o("butto\
n",{onClick:()=>n(!0),children:"What would it trim?"})})]}):o("p",{children:"No policy that you may see applies."})})})}
var xo=e=>[e.first_seq_id,e.last_seq_id,e.count].join();function To({params:e}){let{id:t="",from:n,before:s}=e,[[r,i],[a,
c]]=[v(!1),v(!1)],d=y(async(f,l)=>{let h=(await g("TimelineService/GetTimeline",{timeline:t,without_content:!r},f)).timeline,
$=l&&xo(l.head)===xo(h);return{head:h,page:$?l.page:await ir(e,h,r,f)}},[n,s,r],a&&!n&&!s?sr:0),u=d.data?.head;return o(
p,{children:[o(b,{title:"Messages",tools:o(p,{children:[o(Y,{on:a&&!n&&!s,set:f=>(c(f),I("timeline",{id:t})),children:"L\
ive"}),o(Pe,{verb:"read",timeline:t,on:r,set:i})]}),children:[o(W,{fields:{from:{label:"From SeqId, time or message id",
hint:"2026-12-24 18:00"}},values:{from:n},button:"Go",send:f=>I("timeline",{id:t,...f})}),o(S,{of:d,children:f=>o(ar,{params:e,
shown:r,...f})})]}),o("div",{class:"columns",children:[u&&o(b,{title:"Head",children:o(xe,{of:{Holds:`${z(u.count,"messa\
ge")}, ${U(u.bytes)}`,SeqIds:`${w(u.first_seq_id)} to ${w(u.last_seq_id)}`,Created:o(P,{of:u.created_at}),Digest:r&&o("c\
ode",{children:ge(u.digest)}),Attributes:mt(u.attributes)&&o("span",{class:"payload",children:mt(u.attributes)})}})}),o(
dr,{timeline:t}),o(cr,{timeline:t}),o(lr,{timeline:t})]})]})}var Co=new Map([["id","TIMELINE_ORDER_UNSPECIFIED"],["messages","TIMELINE_ORDER_MESSAGES"],["size","TIMELINE_ORDER_BYTES"],
["activity","TIMELINE_ORDER_ACTIVITY"]]);async function Ao(e,t,n){try{return await g("TimelineService/ListTimelines",{...e,
without_content:!0},n)}catch(s){let r=s instanceof G&&s.transient;throw t&&r?new Error(`${s.message}. Ask again, or give\
 a longer prefix`):s}}function ur({prefix:e}){let t=y(n=>Ao({prefix:e,count_only:!0},!0,n));return o(S,{of:t,children:n=>o(
"span",{role:"status",children:z(n.count,"timeline")})})}function No({params:{prefix:e,by:t="id"}}){let[[n,s],[r,i]]=[v(),
v(0)],{token:a,buttons:c}=H(e,t),d={prefix:e,order:Co.get(t),page_size:B,page_token:a},u=y(f=>Ao(d,t!=="id",f),[d,r]),m=n&&
n.prefix===e?o(ur,{prefix:e},e):o("button",{onClick:()=>s({prefix:e}),children:"Count them"}),_=f=>f===t?i(r+1):I("timel\
ines",{prefix:e,by:f});return o(p,{children:[o(W,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"\
List",send:f=>I("timelines",f)}),o(b,{title:e?`Beginning with ${e}`:"All that you may see",tools:m,children:[o("div",{class:"\
row",children:[o("span",{class:"soft",children:"Sort by"}),[...Co.keys()].map(f=>o(Y,{on:f===t,set:()=>_(f),children:f}))]}),
o("small",{class:"soft",children:"To count, and for each page in another order than by id, the node looks at each timeli\
ne with the prefix."}),o(S,{of:u,children:({timelines:f})=>o(N,{name:"Timelines",rows:f,columns:{Timeline:l=>o(X,{id:l.timeline}),
Messages:l=>w(l.count),Size:l=>U(l.bytes),"Last SeqId":l=>w(l.last_seq_id),"Last entry":l=>o(P,{of:l.last_server_time})}})}),
c(u.data?.next_page_token)]})]})}function Yt(e){ie.set(e),location.reload()}function Ro({problem:e}){let[t,n]=v(e??(ie.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?Yt(r):n("that is no key or token");return o("main",{class:"narrow",children:[
o("h1",{children:"Tidemark"}),o(b,{title:"Sign in",children:[t&&o(k,{tone:"bad",children:["Not signed in: ",t,"."]}),o(W,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),A.oidc_issuer&&
o("button",{onClick:()=>Bn().catch(r=>n(r.message)),children:["Sign in at ",new URL(A.oidc_issuer).host]}),o("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var $o=new Map([["overview",["Overview",po]],["members",["Members",ao]],["timelines",["Timelines",No]],["timeline",["Tim\
eline",To,"timelines"]],["message",["Message",co]],["search",["Search",ko]],["devices",["Devices",oo]],["changes",["Chan\
ges",to]],["policies",["Policies",bo]],["access",["Keys and grants",Vn]],["trail",["Audit trail",Qn]],["backups",["Backu\
ps",eo]],["runbook",["Runbooks",Hn,"overview"]]]);function mr({caller:e}){let{page:t,params:n}=$n(),[s,r]=v(),[i,a,c=t]=$o.
get(t)??["No such page",()=>null],d=t==="timeline"?`${i} ${n.id??""}`:i,u=ue(null);return Q(()=>{document.title=`${d} \xB7 \
Tidemark`,u.current.focus()},[d]),o(ne.Provider,{value:{caller:e,ask:r},children:[o("div",{class:"shell",children:[o("he\
ader",{children:[o("button",{class:"skip",onClick:()=>u.current.focus(),children:"Skip to the content"}),o("div",{class:"\
brand",children:[o("img",{src:"icon.svg",alt:"",width:"24",height:"24"}),"Tidemark"]}),o("nav",{"aria-label":"Pages",children:[
...$o].map(([m,[_,,f]])=>!f&&o("a",{href:J(m),"aria-current":m===c?"page":void 0,children:_}))}),o("div",{class:"caller \
row",children:[o("span",{class:"soft",children:e.method==="anonymous"?"Nobody has to sign in":`${e.principal}, by ${e.method}`}),
ie.get()&&o("button",{onClick:()=>Yt(""),children:"Sign out"})]})]}),o("main",{children:[o("h1",{ref:u,tabIndex:-1,children:d}),
o(Wn,{quiet:c==="overview"||c==="members"}),o(a,{params:n},d)]})]}),s&&o(Pn,{action:s,closed:()=>r(void 0)})]})}function fr({
problem:e}){let[t,n]=v(!!e);Q(()=>addEventListener("refused",()=>n(!0)),[]);let s=y(r=>g("AccessService/WhoAmI",{},r));return t?
o(Ro,{problem:e}):s.data?o(mr,{caller:s.data}):o("main",{class:"narrow",children:[o("h1",{children:"Tidemark"}),o(S,{of:s,
children:()=>null})]})}var pr=await jn().then(()=>{},e=>e.message);pn(o(fr,{problem:pr}),document.getElementById("app"));
